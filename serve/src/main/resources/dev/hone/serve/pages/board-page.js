import { Board } from '/pages/board.js';
import { StartForm } from '/pages/start.js';

const $ = id => document.getElementById(id);
const form = new StartForm($('form'), run => board.expect(run));
const board = new Board($('board'), {
  listed: ({ folder, starts }) => {
    $('folder').textContent = folder.split(/[\\/]/).at(-1);
    $('folder').title = folder;
    $('start').hidden = !starts;
  },
  again: about => form.open(about),
});
$('start').onclick = () => form.open();
