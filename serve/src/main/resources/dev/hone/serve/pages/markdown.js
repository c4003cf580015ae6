// Renders the Markdown of models. This is the only place where their text becomes HTML: markdown-it escapes raw HTML
// and refuses links to scripts. Images are off, so that a reply cannot make the browser fetch anything.
const renderer = globalThis.markdownit({ html: false, breaks: true }).disable(["image", "reference"]);

// Underscores, and stars inside a word, belong to names and formulas.
renderer.core.ruler.push("literal_marks", ({ tokens }) => {
  for (const { children } of tokens.filter((token) => token.children)) {
    const open = [];
    children.forEach((token, index) => {
      if (token.tag !== "em" && token.tag !== "strong") {
        return;
      }
      if (token.nesting > 0) {
        open.push(token.markup.startsWith("_") || /[A-Za-z0-9)]$/.test(children[index - 1]?.content ?? ""));
      }
      if (token.nesting > 0 ? open.at(-1) : open.pop()) {
        Object.assign(token, { type: "text", content: token.markup });
      }
    });
  }
});

/** The elements of a Markdown text. */
export function markdown(text) {
  const template = document.createElement("template");
  template.innerHTML = renderer.render(text).trimEnd();
  for (const link of template.content.querySelectorAll("a")) {
    link.target = "_blank";
    link.rel = "noopener noreferrer";
    link.title = link.getAttribute("href");
  }
  for (const block of template.content.querySelectorAll("pre, table")) {
    block.tabIndex = 0; // for scrolling with the keyboard
  }
  // With its own direction, code does not decide that of the text around it.
  for (const code of template.content.querySelectorAll("pre, code")) {
    code.dir = "ltr";
  }
  return [...template.content.childNodes];
}
