// Shows a text to a rater, with every character that a training will get.
import { make } from "./dom.js";

const CODE = /(^```[\s\S]*?^```)/m;
const NAME = /(`[^`\n]+`)/;
/** Characters without a shape. The two joiners are parts of emoji and of some scripts. */
const INVISIBLE = /((?![\t\n\r]|\u200c|\u200d)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}])/u;

const alternating = (text, pattern, plain, found) =>
  text.split(pattern).flatMap((part, index) => (index % 2 ? found(part) : plain(part)));

const name = (character) => `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, "0")}`;

const visible = (text) =>
  alternating(text, INVISIBLE, String, (each) => make("mark", { dir: "ltr", textContent: name(each) }));

const prose = (text) => alternating(text, NAME, visible, (code) => make("code", { dir: "ltr" }, ...visible(code)));

/** The nodes of a text. Code keeps its fences, and runs from left to right. */
export const exact = (text) =>
  alternating(text, CODE, prose, (code) => make("pre", { dir: "ltr", tabIndex: 0 }, ...visible(code)));
