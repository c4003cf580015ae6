// Text of people and models is only ever set as text, never as HTML.

/** Creates an element. Properties beginning with aria or data, and role, become attributes. */
export function make(tag, properties = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name === 'style') {
      for (const [key, each] of Object.entries(value)) { element.style.setProperty(key, each); }
    } else if (/^(aria|data)-|^(role|for|list)$/.test(name)) {
      element.setAttribute(name, value);
    } else { element[name] = value; }
  }
  element.append(...children);
  return element;
}

/** An error response of the server. */
export class Refused extends Error {
  constructor(status, { message, param }) {
    super(message);
    this.status = status;
    this.param = param;
  }
}

/** Sends a request with JSON or a file. Without a body it is a GET. */
export async function ask(path, body) {
  const [type, content] = body instanceof Blob ? ['application/octet-stream', body] : ['application/json', JSON.stringify(body)];
  const response = await fetch(path, body === undefined ? {}
    : { method: 'POST', headers: { 'Content-Type': type }, body: content });
  const answer = await response.json();
  if (!response.ok) { throw new Refused(response.status, answer.error); }
  return answer;
}

/** A message for a page, where settings are fields and no flags. */
export const withoutFlags = text => text.replace(/(?<=^|\s)--(?=[a-z])/g, '');

/** A number with about four digits. */
export function short(value) {
  if (typeof value !== 'number') { return value ?? ''; }
  const size = Math.abs(value);
  return size >= 1e6 || size && size < 1e-3 ? value.toExponential(2).replace('e+', 'e')
    : size >= 1000 ? Math.round(value).toLocaleString('en') : String(Number(value.toPrecision(4)));
}
