import { Board } from './board.js';
import { ask } from './client.js';
import { showRatings } from './ratings.js';
import { StartForm } from './start.js';

const $ = id => document.getElementById(id);
const form = new StartForm($('form'), run => { show('board'); board.expect(run); });

/** Shows the runs, or the ratings of a service's users. */
function show(view) {
  $('board').hidden = view !== 'board';
  $('ratings').hidden = view !== 'ratings';
  $('switch').textContent = view === 'board' ? 'Show ratings' : 'Show runs';
  if (view === 'ratings') { showRatings($('ratings'), $('recorder')?.value); }
}

/** Opens the form for a comparison of a run's model with its base. The user chooses the questions. */
async function compare(id, method, more) {
  const { folder, settings, form: started } = await ask('board/about?run=' + encodeURIComponent(id));
  await form.open({ form: { method, settings: { model: folder + '/model', before: settings?.model ?? started?.settings.model, ...more } } });
}

/** Shows a link that opens only the rating page of a run. */
async function invite(id) {
  $('link').value = (await ask('board/raters', { run: id })).link;
  $('raters').showModal();
  $('link').select();
}

/** The buttons of a run. The board stops and resumes only runs that it started. */
function actions({ id, state, controlled, chat, blind, export: exported }) {
  const ended = state === 'stopped' || state === 'failed';
  const rate = async () => location.assign('annotate?' + new URLSearchParams({ run: id }));
  return [
    state === 'waits_for_ratings' && ['Rate the answers', rate],
    state === 'waits_for_ratings' && ['Link for raters', () => invite(id)],
    (state === 'rated' || blind) && ['Change ratings', rate],
    controlled && state === 'rated' && ['Continue', () => ask('board/resume', { run: id })],
    controlled && ['starting', 'running'].includes(state) && ['Stop', () => ask('board/stop', { run: id })],
    controlled && ended && ['Resume', () => ask('board/resume', { run: id })],
    controlled && ended && ['Change settings', async () => form.open(await ask('board/about?run=' + encodeURIComponent(id)))],
    state === 'finished' && chat.length && [chat.length > 1 ? 'Chat beside its base' : 'Chat',
      async () => location.assign('chat?' + new URLSearchParams(chat.map(name => ['model', name])))],
    state === 'finished' && chat.length && ['Evaluate', () => compare(id, 'evaluate', { reward: 'exact_match' })],
    state === 'finished' && chat.length && ['Compare blindly', () => compare(id, 'annotate')],
    state === 'finished' && chat.length && exported?.state !== 'running' && ['Export as GGUF', () => ask('board/export', { run: id })],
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
const named = new URLSearchParams(location.search).get('run');
if (named) { board.expect(named); }
$('switch').onclick = () => show($('board').hidden ? 'board' : 'ratings');
$('start').onclick = () => form.open().catch(failure => board.say(failure.message));
