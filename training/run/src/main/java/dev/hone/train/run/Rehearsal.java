package dev.hone.train.run;

import module java.base;

import dev.hone.config.io.Notice;
import dev.hone.config.io.Sha256;
import dev.hone.model.AdapterFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.PrefixSharing;
import dev.hone.reward.metric.Repetition;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.Training;
import dev.hone.train.online.step.MixedStep;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RehearsalSettings;
import dev.hone.train.verdict.Shortcuts;

/**
 * Adds the initial model's greedy answers to unrelated prompts to each step, so that the model keeps what it knew. The
 * built-in prompts are model-written. None shares a fact with the general questions of the verdict.
 *
 * @param everyday whether the prompts begin with the everyday requests, and refusals are left out
 */
record Rehearsal(JobSettings settings, RehearsalSettings rehearsal, boolean everyday, List<Passage> prompts) {
    /** The beginning of an answer has its fact. A cut answer has no end token, so it does not teach the model to stop. */
    static final int NEW_TOKENS = 24;
    /** An answer in which this share of the phrases recurs is a loop. */
    private static final double LOOP = 0.25;
    /** If fewer answers are usable, the model cannot answer such prompts. */
    private static final double LEAST_USABLE = 0.25;
    /** The form of a prompt for a model without a chat template. */
    private static final String QUESTION = "Question:";

    /**
     * Reads the prompts. Empty if the run does not rehearse.
     *
     * @throws dev.hone.text.DataException if the user's files cannot be read
     */
    static Optional<Rehearsal> of(JobSettings settings, Recipe.Reading reading) {
        boolean chat = reading.template().isPresent();
        return RehearsalSettings.of(settings).map(rehearsal -> {
            List<String> requests = RehearsalSettings.everydayRequests();
            // A stage of RL has no answers that could show refusals, so it follows the earlier stages.
            boolean everyday = rehearsal.rehearsalRequests() || stored(rehearsal).answers().stream()
                    .anyMatch(answer -> answer.prompt().contains(requests.getFirst()));
            List<Passage> prompts = new ArrayList<>(passages(everyday ? requests : List.of(), chat));
            prompts.addAll(rehearsal.rehearsalPrompts().isEmpty()
                    ? passages(RehearsalSettings.builtInPrompts(), chat)
                    : read(settings.data().demonstrations(rehearsal.rehearsalPrompts())));
            return new Rehearsal(settings, rehearsal, everyday, prompts);
        });
    }

    private static RehearsedAnswers stored(RehearsalSettings rehearsal) {
        return rehearsal.rehearsalAnswers().map(RehearsedAnswers::read).orElse(RehearsedAnswers.NONE);
    }

    private static List<Passage> passages(List<String> lines, boolean chat) {
        return lines.stream()
                .<Passage>map(line -> new Passage.Plain(chat ? line : QUESTION + " " + line + "\nAnswer:")).toList();
    }

    private static List<Passage> read(DataSettings data) {
        return DatasetReader.read(DataFolder.forEvaluation(data.inputs()), data.promptOptions()).samples().stream()
                .map(Sample::prompt).toList();
    }

    /** Identifies the user's prompts for a resumed run. */
    static String digest(DataSettings data) {
        return Sha256.hex(read(data).stream().map(Passage::text).collect(Collectors.joining("\0"))
                .getBytes(StandardCharsets.UTF_8));
    }

    /** Generates the answers. Call it on all ranks, while the policy has its initial weights. */
    Training addTo(Training training, Decoder policy, Recipe.Reading reading, Run run, StepPlan steps) {
        ModelText text = new ModelText(AdapterFolder.text(settings.text()), reading.tokenizer(), reading.template());
        int longest = Math.min(policy.longest(), settings.data().window(settings.text())) - NEW_TOKENS;
        List<int[]> asked = prompts.stream().map(prompt -> encode(prompt, text))
                .filter(ids -> ids.length > 0 && ids.length <= longest).limit(steps.to() * rehearsal.rehearsalRows())
                .toList();
        List<int[]> answers = answers(policy, text, asked, run);
        if (run.ranks().rank() == 0) {
            RehearsedAnswers.of(asked, answers, text.tokenizer())
                    .write(new RunFolder(settings.run().out()).rehearsedAnswers());
        }
        List<Example> rows = IntStream.range(0, asked.size())
                .filter(i -> isUsable(text.tokenizer().decodeWithoutSpecialTokens(answers.get(i)), everyday))
                .mapToObj(i -> new Example(Example.of(asked.get(i), List.of(answers.get(i))).packed())).toList();
        String unusable = (asked.size() - rows.size()) + " of the initial model's " + asked.size()
                + " answers are empty" + (everyday ? ", refuse" : "") + " or repeat themselves";
        if (rows.isEmpty() || rows.size() < LEAST_USABLE * asked.size()) {
            run.listener().notice(Notice.warning("rehearsal", "nothing is rehearsed: " + (asked.isEmpty()
                    ? "no prompt leaves " + NEW_TOKENS
                            + " tokens for its answer within max_length and the model's positions"
                    : unusable) + ". Name other prompts with rehearsal_prompts, or set rehearsal_rows 0."));
            return training;
        }
        if (rows.size() < asked.size()) { run.listener().message("rehearsal: " + unusable + ", and are left out"); }
        // Each sequence draws its own noise, so sequences with noise cannot share their beginning.
        PrefixSharing sharing = settings.training().neftuneNoiseAlpha() == 0
                ? PrefixSharing.training(policy)
                : PrefixSharing.NONE;
        MixedStep.Mix mix = new MixedStep.Mix(MixedStep.Kind.REHEARSAL, rows, SampleOrder.of(rows.size()),
                rehearsal.rehearsalRows(), rehearsal.rehearsalCoef(), sharing);
        return training.with(MixedStep.of(training.step(), mix, policy, steps, settings.training().seed()));
    }

    private static int[] encode(Passage prompt, ModelText text) {
        if (text.template().isEmpty()) { return text.encode(prompt); }
        List<Message> turns = prompt.messages().isEmpty() ? List.of(Message.user(prompt.text())) : prompt.messages();
        return text.encode(new Passage.Dialogue(turns, List.of(), Map.of("enable_thinking", false)));
    }

    /** An earlier training can have changed the answers, so its stored ones come first. */
    private List<int[]> answers(Decoder policy, ModelText text, List<int[]> prompts, Run run) {
        Function<int[], Optional<int[]>> stored = stored(rehearsal).byPrompt(text.tokenizer());
        List<int[]> missing = prompts.stream().filter(ids -> stored.apply(ids).isEmpty()).toList();
        run.listener().message("rehearsal: the initial model answers " + missing.size() + " prompts"
                + rehearsal.rehearsalAnswers()
                        .map(file -> "; " + (prompts.size() - missing.size()) + " answers are from " + file)
                        .orElse(""));
        Iterator<int[]> own = (missing.isEmpty() ? missing : generate(policy, text, missing, run)).iterator();
        return prompts.stream().map(ids -> stored.apply(ids).orElseGet(own::next)).toList();
    }

    private static List<int[]> generate(Decoder policy, ModelText text, List<int[]> prompts, Run run) {
        // A model without a chat template continues with other questions.
        GenerationConfig greedy = new GenerationConfig(NEW_TOKENS, 1, Sampling.GREEDY,
                text.stop(text.template().isPresent() ? List.of() : List.of(QUESTION)));
        List<int[]> own = new RolloutEngine(policy, text.tokenizer()::decodeWithoutSpecialTokens)
                .generate(PromptTokens.of(run.ranks().share(prompts)), greedy).stream().map(Rollout::completionIds)
                .toList();
        return Microbatches.joined(run.ranks(), own, int[].class);
    }

    static boolean isUsable(String answer, boolean everyday) {
        return answer.replace(QUESTION, "").codePoints().anyMatch(Character::isLetterOrDigit)
                && Repetition.ofPhrases(answer) < LOOP && !(everyday && Shortcuts.refuses(answer));
    }
}
