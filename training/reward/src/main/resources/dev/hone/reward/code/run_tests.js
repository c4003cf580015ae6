// Runs tests on solution.js. Standard input has a mark in its first line, then the tests.
// The mark is printed only after all tests have passed.
const fs = require("node:fs");
const vm = require("node:vm");

function refuse(reason) {
  fs.writeSync(2, `unusable tests: ${reason}\n`);
  process.exit(1);
}

/** Rewrites imports and exports, so that solution and tests can share their names as scripts. */
function script(text) {
  return text
    .replace(/^import\s+(?:\*\s+as\s+)?([\w$]+)\s+from\s+(["'].+?["'])/gm, "var $1 = require($2)")
    .replace(/^import\s+(\{[^}]*\})\s+from\s+(["'].+?["'])/gm, (_, names, from) => {
      return `var ${names.replace(/\s+as\s+/g, ": ")} = require(${from})`;
    })
    .replace(/^export\s+\{[^}]*\}/gm, "")
    .replace(/^export\s+(?:default\s+)?/gm, "");
}

/** Statements that call the test functions which the tests only define. */
function calls(tests) {
  const definitions = /^(?:(?:async\s+)?function\s+(test\w*)\s*\(|(?:const|let|var)\s+(test\w*)\s*=)/gm;
  return [...tests.matchAll(definitions)]
    .map((found) => found[1] ?? found[2])
    .filter((name) => tests.split(new RegExp(`\\b${name}\\b`)).length === 2)
    .map((name) => `if (typeof ${name} === "function") console.assert((await ${name}()) !== false, "${name}");`)
    .join("\n");
}

function compile(tests) {
  if (/(?<![.\w])expect\(/.test(tests) && !/\b(?:function|const|let|var|import)\s[^\n(]*\bexpect\b/.test(tests)) {
    refuse("they need the expect of Jest; use assert");
  }
  try {
    return vm.runInThisContext(`(async (require, module) => {{${script(tests)}\n;${calls(tests)}}})`, "tests");
  } catch (error) {
    return refuse(`they are not valid JavaScript (${error.message})`);
  }
}

function main() {
  const input = fs.readFileSync(0, "utf8");
  const mark = input.slice(0, input.indexOf("\n"));
  const tests = compile(input.slice(mark.length + 1));

  // The solution is not the main module, so its own main block does not run.
  Object.assign(globalThis, { require, module: { exports: {} }, assert: require("node:assert") });
  globalThis.exports = globalThis.module.exports;
  vm.runInThisContext(script(fs.readFileSync("solution.js", "utf8")), "solution.js");

  let passed = true;
  console.assert = (truth, ...words) => {
    if (!truth) {
      passed = false; // also if the error is caught
      throw new Error(`Assertion failed: ${words.join(" ")}`);
    }
  };
  for (const name of ["describe", "it", "test", "before", "after", "beforeEach", "afterEach"]) {
    globalThis[name] ??= (...parts) => require("node:test")[name](...parts);
  }
  const load = (name) => (/^\.\/solution(\.js)?$/.test(name) ? globalThis.module.exports : require(name));
  load.main = module;
  tests(load, module).then(() => {
    process.once("beforeExit", () => (passed ? fs.writeSync(1, `\n${mark}\n`) : process.exit(1)));
  });
}

main();
