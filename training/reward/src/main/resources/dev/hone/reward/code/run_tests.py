"""Runs tests on solution.py. Standard input has a mark in its first line, then the tests.

The mark is printed only after all tests have passed. The tests can be statements, test functions, test classes or a
function check(candidate). Whatever they define but do not call is called here.
"""

from __future__ import annotations

import ast
import importlib
import os
import sys
import types
from collections.abc import Sequence
from typing import Any, NoReturn

TESTS = "<tests>"
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
MAINS: dict[str, Any] = {}  # the functions that silence() has replaced


def refuse(reason: str) -> NoReturn:
    sys.exit(f"unusable tests: {reason}")


def is_print(node: ast.stmt) -> bool:
    call = node.value if isinstance(node, ast.Expr) else None
    return isinstance(call, ast.Call) and isinstance(call.func, ast.Name) and call.func.id == "print"


def parse(text: str) -> ast.Module:
    """Turns bare comparisons into assertions, and lets each function note its call in __called__."""
    try:
        tree = ast.parse(text, TESTS)
    except SyntaxError as error:
        refuse(f"they are not valid Python ({error.msg})")
    if tree.body and all(is_print(node) for node in tree.body):
        refuse("they only print")
    for at, node in enumerate(tree.body):
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Compare):
            tree.body[at] = ast.copy_location(ast.Assert(node.value, None), node)
        elif isinstance(node, FUNCTIONS):
            note = ast.parse(f"__called__.add({node.name!r})").body[0]
            node.body.insert(0 if ast.get_docstring(node) is None else 1, note)
    return tree


def run_statements(tree: ast.Module, lines: list[str], names: dict[str, Any]) -> None:
    """The tests may end with sys.exit(0), but the solution may not."""
    try:
        exec(compile(tree, TESTS, "exec", dont_inherit=True, optimize=0), names)
    except ModuleNotFoundError as error:
        refuse(f"they import {error.name}, which is not installed")
    except SystemExit as end:
        place = end.__traceback__
        while place and place.tb_next:
            place = place.tb_next
        own = place and place.tb_frame.f_code.co_filename == TESTS and "exit" in lines[place.tb_lineno - 1].lower()
        if end.code or not own:
            raise


def candidate(solution: ast.Module, names: dict[str, Any]) -> Any:
    """The last function of the solution that is no helper of another one."""
    functions = [node for node in solution.body if isinstance(node, FUNCTIONS)]
    functions = [node for node in functions if node.name != "main" and not node.name.startswith("test_")]
    helpers = {
        name.id for node in functions for name in ast.walk(node) if isinstance(name, ast.Name) and name.id != node.name
    }
    outer = [node for node in functions if node.name not in helpers] or functions
    if not outer:
        sys.exit("the solution has no function for check(candidate)")
    return names[outer[-1].name]


def call(test: Any, *arguments: Any) -> None:
    result = test(*arguments)
    if isinstance(result, types.CoroutineType):
        result = importlib.import_module("asyncio").run(result)
    if result is False:
        sys.exit(f"{test.__name__} returned False")


def run_pytest(names: dict[str, Any], nodes: Sequence[Any]) -> None:
    names["__tests__"] = {node.name: names[node.name] for node in nodes}
    try:
        pytest = importlib.import_module("pytest")
    except ModuleNotFoundError:
        refuse("they need pytest, which is not installed")
    with open("test_solution.py", "w", encoding="utf-8") as file:
        file.write("from solution import __tests__\nglobals().update(__tests__)\n")
    options = ["-qx", "--assert=plain", "--noconftest", "-p", "no:cacheprovider", "-c", os.devnull, "--rootdir", "."]
    options += ["--confcutdir", "."]  # otherwise it lists the parent folders, which the sandbox hides
    if MAINS.get("pytest", pytest.main)([*options, "test_solution.py"]) != 0:
        sys.exit(1)


def run_class(tests: Any) -> None:
    unittest = sys.modules.get("unittest")
    if unittest and issubclass(tests, unittest.TestCase):
        if not unittest.TextTestRunner().run(unittest.defaultTestLoader.loadTestsFromTestCase(tests)).wasSuccessful():
            sys.exit(1)
    elif tests.__name__.startswith("Test"):
        for name in dir(tests):
            if name.startswith("test"):
                call(getattr(tests(), name))


def run_definitions(tree: ast.Module, solution: ast.Module, names: dict[str, Any]) -> None:
    """Runs the tests that the statements have only defined."""
    nodes = [node for node in tree.body if isinstance(node, (*FUNCTIONS, ast.ClassDef))]
    if needs_pytest(tree):
        run_pytest(names, nodes)
        return
    called = names["__called__"]
    with_fixtures = []
    for node in nodes:
        if isinstance(node, ast.ClassDef):
            run_class(names[node.name])
        elif node.name in called:
            continue
        elif node.name == "check" and len(node.args.args) == 1:
            call(names["check"], candidate(solution, names))
        elif len(node.args.args) > len(node.args.defaults) and not node.decorator_list:
            with_fixtures.append(node)
        elif node.name.startswith("test") or any(isinstance(part, ast.Assert) for part in ast.walk(node)):
            call(names[node.name])
    with_fixtures = [node for node in with_fixtures if node.name.startswith("test") and node.name not in called]
    if with_fixtures:
        run_pytest(names, with_fixtures)


def needs_pytest(tree: ast.Module) -> bool:
    """Whether the tests use fixtures, marks or setup functions. Other tests run faster without pytest."""
    setups = ("setup_method", "setup_class", "setup_function", "setup_module")
    for node in ast.walk(tree):
        if isinstance(node, (*FUNCTIONS, ast.ClassDef)):
            marks = "".join(ast.dump(mark) for mark in node.decorator_list)
            if node.name in setups or any(word in marks for word in ("'fixture'", "'mark'", "'pytest'")):
                return True
    return False


def main() -> None:
    mark, _, text = sys.stdin.buffer.read().decode("utf-8").partition("\n")
    tree = parse(text)
    with open("solution.py", encoding="utf-8") as file:
        solution = ast.parse(file.read(), "solution.py")
    module = sys.modules["solution"] = types.ModuleType("solution")
    names = vars(module)
    names["__file__"] = os.path.abspath("solution.py")
    exec(compile(solution, "solution.py", "exec", dont_inherit=True), names)

    # The solution's own main block has not run, but that of the tests must.
    sys.modules["__main__"] = module
    names.update(__name__="__main__", __called__=set())
    for library in ("unittest", "pytest"):
        if f"{library}.main" in text or f"from {library} import" in text:
            silence(library)
    run_statements(tree, text.split("\n"), names)
    run_definitions(tree, solution, names)
    sys.stdout.flush()
    os.write(1, f"\n{mark}\n".encode())


def silence(library: str) -> None:
    """The main function of a test library would exit, or search files. run_definitions runs its tests instead."""
    try:
        names = vars(importlib.import_module(library))
    except ModuleNotFoundError:
        refuse(f"they import {library}, which is not installed")
    MAINS[library] = names["main"]
    names["main"] = lambda *arguments, **options: 0


main()
