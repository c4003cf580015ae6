import { Board } from '/pages/board.js';
import { ask } from '/pages/dom.js';
import { StartForm } from '/pages/start.js';

const $ = id => document.getElementById(id);
const form = new StartForm($('form'), run => board.expect(run));

/** The buttons of a run. The board stops and resumes only runs that it started. */
function actions({ id, state, controlled, chat }) {
  const ended = state === 'stopped' || state === 'failed';
  return [
    controlled && ['starting', 'running'].includes(state) && ['Stop', () => ask('/board/stop', { run: id })],
    controlled && ended && ['Resume', () => ask('/board/resume', { run: id })],
    controlled && ended && ['Change settings', async () => form.open(await ask('/board/about?run=' + encodeURIComponent(id)))],
    state === 'finished' && chat.length && [chat.length > 1 ? 'Chat beside its base' : 'Chat',
      async () => location.assign('/chat?' + new URLSearchParams(chat.map(name => ['model', name])))],
  ].filter(Boolean);
}

const board = new Board($('board'), {
  actions,
  listed: ({ folder, starts }) => {
    $('folder').textContent = folder.split(/[\\/]/).at(-1);
    $('folder').title = folder;
    $('start').hidden = !starts;
  },
  again: about => form.open(about),
});
$('start').onclick = () => form.open();
