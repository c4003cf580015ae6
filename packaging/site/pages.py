"""Adds README, CONTRIBUTING and the source files that pages link to, and points the links there."""
import pathlib
import posixpath
import re

from mkdocs.structure.files import File

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
LINK = re.compile(r"(\]\()(?!https?:|#|mailto:)([^)#\s]+)((?:#[^)\s]*)?\))")
LANGUAGES = {".java": "java", ".yaml": "yaml", ".yml": "yaml", ".sh": "bash", ".py": "python", ".sbatch": "bash"}


def page_of(path):
    """The page of the site that shows a file of the project; path is relative to the project's root."""
    if path == "README.md":
        return "index.md"
    if path == "CONTRIBUTING.md":
        return "contributing.md"
    if path.startswith("docs/"):
        return path[len("docs/"):]
    return "source/" + path + ("" if path.endswith(".md") else ".md")


def rewritten(text, path, linked):
    """The text with links for the site. linked collects the files outside docs."""
    folder, here = posixpath.dirname(path), posixpath.dirname(page_of(path))

    def link(match):
        target = posixpath.normpath(posixpath.join(folder, match[2]))
        if not (ROOT / target).is_file():
            return match[0]
        if not target.startswith("docs/") and target not in ("README.md", "CONTRIBUTING.md"):
            linked.add(target)
        return match[1] + posixpath.relpath(page_of(target), here or ".") + match[3]

    return LINK.sub(link, text)


def on_files(files, config):
    waiting = {"README.md", "CONTRIBUTING.md"}
    for file in files.documentation_pages():
        rewritten((ROOT / "docs" / file.src_uri).read_text("utf-8"), "docs/" + file.src_uri, waiting)
    done = set()
    while waiting - done:
        path = sorted(waiting - done)[0]
        done.add(path)
        text = (ROOT / path).read_text("utf-8")
        if path.endswith(".md"):
            text = rewritten(text, path, waiting)
        else:
            text = f"# {path}\n\n````{LANGUAGES.get(pathlib.Path(path).suffix, 'text')}\n{text}\n````\n"
        files.append(File.generated(config, page_of(path), content=text))
    # build.sh replaces this page with the Javadoc
    files.append(File.generated(config, "api/index.html", content="<p>Run packaging/site/build.sh to add the Javadoc.</p>"))
    return files


def on_page_markdown(markdown, page, config, files):
    if page.file.generated_by:
        return markdown
    return rewritten(markdown, "docs/" + page.file.src_uri, set())
