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
  await requireSuccess(response);
  return response.json();
}

/** Throws the server's refusal. An error page of a proxy is no refusal, so its failure has no status. */
export async function requireSuccess(response) {
  if (response.ok) { return; }
  const { error } = await response.json().catch(() => ({}));
  if (error?.message) { throw new Refused(response.status, error); }
  throw new Error(response.status === 413 ? 'A proxy refuses a request of this size. In nginx, raise client_max_body_size.'
    : `A proxy answers with status ${response.status}. Check that the server is running.`);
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
