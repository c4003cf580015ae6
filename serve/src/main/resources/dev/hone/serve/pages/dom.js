// Text of people and models is only ever set as text, never as HTML.

import { login } from './client.js';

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

const relogin = make('p', { id: 'relogin', role: 'alert', hidden: true }, 'Your login has ended. ',
  make('a', { href: './', target: '_blank', textContent: 'Log in again' }), '; then this page goes on.');
login.ended = ended => {
  relogin.hidden = !ended;
  if (ended) { (document.querySelector('dialog[open]') ?? document.body).prepend(relogin); }
};

// The second click of a double click would act on whatever the first one has brought to its place.
addEventListener('click', event => {
  if (event.detail < 2 || !event.target.closest('button, .answer')) { return; }
  event.preventDefault();
  event.stopPropagation();
}, { capture: true });

/** A message for a page, where settings are fields and no flags. */
export const withoutFlags = text => text.replace(/(?<=^|\s)--(?=[a-z])/g, '');

/** A number with about four digits. */
export function short(value) {
  if (typeof value !== 'number') { return value ?? ''; }
  const size = Math.abs(value);
  return size >= 1e6 || size && size < 1e-3 ? value.toExponential(2).replace('e+', 'e')
    : size >= 1000 ? Math.round(value).toLocaleString('en') : String(Number(value.toPrecision(4)));
}
