package dev.hone;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.io.Log;
import dev.hone.eval.judge.RatingSummary;
import dev.hone.pipeline.rlhf.RatingTeam;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.pages.RunPage;

/**
 * Trains, evaluates and opens language models. Each training method has a builder with the settings of its command.
 *
 * <pre>{@code
 * Trained sft = Hone.sft("HuggingFaceTB/SmolLM2-135M-Instruct")
 *         .data(tickets.stream().map(ticket -> Demonstration.of(ticket.question(), ticket.answer())))
 *         .lora(lora -> lora.rank(16)).epochs(2).out(Path.of("runs/sft")).run();
 * Trained tuned = Hone.grpo(sft).prompts(orders, Order::question)
 *         .reward((order, reply) -> reply.text().contains(order.id()) ? 1 : 0)
 *         .out(Path.of("runs/grpo")).run();
 * Evaluated result = Hone.evaluate(tuned).against(sft).questions(heldOut).results();
 * }</pre>
 *
 * <p>Messages go to the {@link System.Logger} {@code dev.hone}.
 */
public final class Hone {
    private Hone() {}

    /**
     * Opens a model for chat in this process, on the fastest device. The model is thread-safe; close it after use.
     * For a field or a variable of the type {@link LanguageModel}, call {@link LanguageModel#open(String)} instead.
     *
     * @param model a model or adapter folder, a GGUF file, or a name on the hub
     */
    public static LocalModel open(String model) { return LanguageModel.open(model); }

    /** Opens a model in a folder or GGUF file; see {@link #open(String)}. */
    public static LocalModel open(Path model) { return open(model.toString()); }

    /** Opens the model of a run; see {@link #open(String)}. */
    public static LocalModel open(Trained run) { return open(run.model()); }

    /** Opens a model with a device, a number of threads or a quantisation. The threads apply to the whole process. */
    public static LanguageModel open(String model, Consumer<OpenBuilder> settings) {
        return new OpenBuilder(model, settings).languageModel();
    }

    /** Opens a model in a folder or GGUF file; see {@link #open(String, Consumer)}. */
    public static LanguageModel open(Path model, Consumer<OpenBuilder> settings) {
        return open(model.toString(), settings);
    }

    /** Opens the model of a run; see {@link #open(String, Consumer)}. */
    public static LanguageModel open(Trained run, Consumer<OpenBuilder> settings) {
        return open(run.model(), settings);
    }

    /** Opens a model with named classes, from a folder or the hub. */
    public static Classifier classifier(String model) { return classifier(model, defaults -> {}); }

    /** Opens the classifier in a folder. */
    public static Classifier classifier(Path model) { return classifier(model.toString()); }

    /** Opens the classifier of a run. */
    public static Classifier classifier(Trained run) { return classifier(run.model().toString()); }

    /** Opens a classifier with a device or a number of threads. */
    public static Classifier classifier(String model, Consumer<OpenBuilder> settings) {
        return new OpenBuilder(model, settings).classifier();
    }

    /** Opens the classifier in a folder; see {@link #classifier(String, Consumer)}. */
    public static Classifier classifier(Path model, Consumer<OpenBuilder> settings) {
        return classifier(model.toString(), settings);
    }

    /** Evaluates a model in a folder or on the hub. */
    public static EvaluationBuilder<Map<String, String>> evaluate(String model) {
        return new EvaluationBuilder<Map<String, String>>().model(model);
    }

    /** Evaluates a model in a folder. */
    public static EvaluationBuilder<Map<String, String>> evaluate(Path model) { return evaluate(model.toString()); }

    /** Evaluates the model of a run. By default, the results go to the folder {@code evaluation} of this run. */
    public static EvaluationBuilder<Map<String, String>> evaluate(Trained run) {
        return evaluate(run.model()).out(run.folder().resolve("evaluation"));
    }

    /**
     * Trains with a method that is chosen by name at run time. Set the model with the builder.
     *
     * @param name a training command, or the name of an {@link dev.hone.objective.registry.ObjectivePlugin}
     * @throws IllegalArgumentException if there is no such method
     */
    public static MethodBuilder method(String name) { return new MethodBuilder(name); }

    /** Trains with the method and the settings that fit the data. The model is a folder or a name on the hub. */
    public static TaskBuilder train(String model) { return new TaskBuilder().model(model); }

    /** Like {@link #train(String)}, with the model in a folder. */
    public static TaskBuilder train(Path model) { return new TaskBuilder().model(model); }

    /** Like {@link #train(String)}, with the model of a run. An adapter is trained further. */
    public static TaskBuilder train(Trained model) { return new TaskBuilder().model(model); }

    /** Learns from preferences with SFT, a reward model and reinforcement learning. The model is a folder or a name on the hub. */
    public static RlhfBuilder rlhf(String model) { return new RlhfBuilder(model); }

    /** Like {@link #rlhf(String)}, with the model in a folder. */
    public static RlhfBuilder rlhf(Path model) { return rlhf(model.toString()); }

    /**
     * Serves the annotation page for a run that waits for ratings, until people finish the round.
     *
     * @param link receives the address of the page, which logs browsers in
     * @return whether the run can now be resumed; false if it was not waiting, or if this thread is interrupted
     */
    public static boolean collectRatings(Path run, Consumer<URI> link) {
        Optional<RatingFolder> folder = RatingFolder.waiting(run);
        if (folder.isEmpty()) { return false; }
        ServerSettings server = Config.with(RunPage.stored(folder.get()), RatingTeam.address(run));
        try (RunPage page = RunPage.open(folder.get(), server, Log.NOTICES)) {
            boolean ended = page.collect(() -> Annotation.of(folder.get(), Log.NOTICES), link, () -> false);
            if (ended) { page.end(folder.get(), () -> RatingSummary.of(folder.get()).lines()); }
            return ended;
        }
    }

    /** Lets people compare two models blindly. Each is a folder or a name on the hub. */
    public static ComparisonBuilder compare(String model, String before) { return new ComparisonBuilder(model, before); }

    /** Like {@link #compare(String, String)}, with the models in folders. */
    public static ComparisonBuilder compare(Path model, Path before) {
        return compare(model.toString(), before.toString());
    }

    // The rest is generated by BuilderSourcesTest. Do not edit it.

    /** Supervised fine-tuning on demonstrations. The model is a folder or a name on the hub. */
    public static Builders.Sft sft(String model) { return new Builders.Sft().model(model); }
    /** Like {@link #sft(String)}, with the model in a folder. */
    public static Builders.Sft sft(Path model) { return new Builders.Sft().model(model); }
    /** Like {@link #sft(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Sft sft(Trained model) { return new Builders.Sft().model(model); }

    /** Distillation: learn the token probabilities of a teacher. The model is a folder or a name on the hub. */
    public static Builders.Gkd gkd(String model) { return new Builders.Gkd().model(model); }
    /** Like {@link #gkd(String)}, with the model in a folder. */
    public static Builders.Gkd gkd(Path model) { return new Builders.Gkd().model(model); }
    /** Like {@link #gkd(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Gkd gkd(Trained model) { return new Builders.Gkd().model(model); }

    /** Self-distillation: the model teaches itself with a hint in its prompt. The model is a folder or a name on the
        hub. */
    public static Builders.Sdft sdft(String model) { return new Builders.Sdft().model(model); }
    /** Like {@link #sdft(String)}, with the model in a folder. */
    public static Builders.Sdft sdft(Path model) { return new Builders.Sdft().model(model); }
    /** Like {@link #sdft(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Sdft sdft(Trained model) { return new Builders.Sdft().model(model); }

    /** On-policy distillation: a teacher's log-probs reward the student's tokens. The model is a folder or a name on
        the hub. */
    public static Builders.Opd opd(String model) { return new Builders.Opd().model(model); }
    /** Like {@link #opd(String)}, with the model in a folder. */
    public static Builders.Opd opd(Path model) { return new Builders.Opd().model(model); }
    /** Like {@link #opd(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Opd opd(Trained model) { return new Builders.Opd().model(model); }

    /** On-policy distillation with the reverse KL divergence. The model is a folder or a name on the hub. */
    public static Builders.Minillm minillm(String model) { return new Builders.Minillm().model(model); }
    /** Like {@link #minillm(String)}, with the model in a folder. */
    public static Builders.Minillm minillm(Path model) { return new Builders.Minillm().model(model); }
    /** Like {@link #minillm(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Minillm minillm(Trained model) { return new Builders.Minillm().model(model); }

    /** Distillation from a teacher with a different tokenizer. The model is a folder or a name on the hub. */
    public static Builders.Gold gold(String model) { return new Builders.Gold().model(model); }
    /** Like {@link #gold(String)}, with the model in a folder. */
    public static Builders.Gold gold(Path model) { return new Builders.Gold().model(model); }
    /** Like {@link #gold(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Gold gold(Trained model) { return new Builders.Gold().model(model); }

    /** Preference pairs, with a reference model (direct preference optimisation). The model is a folder or a name on
        the hub. */
    public static Builders.Dpo dpo(String model) { return new Builders.Dpo().model(model); }
    /** Like {@link #dpo(String)}, with the model in a folder. */
    public static Builders.Dpo dpo(Path model) { return new Builders.Dpo().model(model); }
    /** Like {@link #dpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Dpo dpo(Trained model) { return new Builders.Dpo().model(model); }

    /** Preference pairs, without a reference model, plus cross-entropy. The model is a folder or a name on the hub. */
    public static Builders.Cpo cpo(String model) { return new Builders.Cpo().model(model); }
    /** Like {@link #cpo(String)}, with the model in a folder. */
    public static Builders.Cpo cpo(Path model) { return new Builders.Cpo().model(model); }
    /** Like {@link #cpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Cpo cpo(Trained model) { return new Builders.Cpo().model(model); }

    /** Preference pairs, without a reference model, on mean log-probs. The model is a folder or a name on the hub. */
    public static Builders.Simpo simpo(String model) { return new Builders.Simpo().model(model); }
    /** Like {@link #simpo(String)}, with the model in a folder. */
    public static Builders.Simpo simpo(Path model) { return new Builders.Simpo().model(model); }
    /** Like {@link #simpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Simpo simpo(Trained model) { return new Builders.Simpo().model(model); }

    /** SimPO plus cross-entropy on the chosen completions. The model is a folder or a name on the hub. */
    public static Builders.CpoSimpo cpoSimpo(String model) { return new Builders.CpoSimpo().model(model); }
    /** Like {@link #cpoSimpo(String)}, with the model in a folder. */
    public static Builders.CpoSimpo cpoSimpo(Path model) { return new Builders.CpoSimpo().model(model); }
    /** Like {@link #cpoSimpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.CpoSimpo cpoSimpo(Trained model) { return new Builders.CpoSimpo().model(model); }

    /** Fine-tuning and preference pairs in one loss, without a reference model. The model is a folder or a name on
        the hub. */
    public static Builders.Orpo orpo(String model) { return new Builders.Orpo().model(model); }
    /** Like {@link #orpo(String)}, with the model in a folder. */
    public static Builders.Orpo orpo(Path model) { return new Builders.Orpo().model(model); }
    /** Like {@link #orpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Orpo orpo(Trained model) { return new Builders.Orpo().model(model); }

    /** Single completions labelled good or bad (Kahneman-Tversky optimisation). The model is a folder or a name on
        the hub. */
    public static Builders.Kto kto(String model) { return new Builders.Kto().model(model); }
    /** Like {@link #kto(String)}, with the model in a folder. */
    public static Builders.Kto kto(Path model) { return new Builders.Kto().model(model); }
    /** Like {@link #kto(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Kto kto(Trained model) { return new Builders.Kto().model(model); }

    /** Single completions labelled good or bad, with a binary classifier loss. The model is a folder or a name on
        the hub. */
    public static Builders.Bco bco(String model) { return new Builders.Bco().model(model); }
    /** Like {@link #bco(String)}, with the model in a folder. */
    public static Builders.Bco bco(Path model) { return new Builders.Bco().model(model); }
    /** Like {@link #bco(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Bco bco(Trained model) { return new Builders.Bco().model(model); }

    /** Preference pairs with a third, gold completion. The model is a folder or a name on the hub. */
    public static Builders.Tpo tpo(String model) { return new Builders.Tpo().model(model); }
    /** Like {@link #tpo(String)}, with the model in a folder. */
    public static Builders.Tpo tpo(Path model) { return new Builders.Tpo().model(model); }
    /** Like {@link #tpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Tpo tpo(Trained model) { return new Builders.Tpo().model(model); }

    /** Offline RL: learn Q and V heads from scored completions and use them for sampling. The model is a folder or a
        name on the hub. */
    public static Builders.Ilql ilql(String model) { return new Builders.Ilql().model(model); }
    /** Like {@link #ilql(String)}, with the model in a folder. */
    public static Builders.Ilql ilql(Path model) { return new Builders.Ilql().model(model); }
    /** Like {@link #ilql(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Ilql ilql(Trained model) { return new Builders.Ilql().model(model); }

    /** Reward model from preference pairs. The model is a folder or a name on the hub. */
    public static Builders.Reward reward(String model) { return new Builders.Reward().model(model); }
    /** Like {@link #reward(String)}, with the model in a folder. */
    public static Builders.Reward reward(Path model) { return new Builders.Reward().model(model); }
    /** Like {@link #reward(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Reward reward(Trained model) { return new Builders.Reward().model(model); }

    /** Reward model from preference pairs, with a score at every token. The model is a folder or a name on the hub. */
    public static Builders.RewardTokens rewardTokens(String model) { return new Builders.RewardTokens().model(model); }
    /** Like {@link #rewardTokens(String)}, with the model in a folder. */
    public static Builders.RewardTokens rewardTokens(Path model) { return new Builders.RewardTokens().model(model); }
    /** Like {@link #rewardTokens(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.RewardTokens rewardTokens(Trained model) { return new Builders.RewardTokens().model(model); }

    /** Reward model from ranked lists of completions. The model is a folder or a name on the hub. */
    public static Builders.RewardRanked rewardRanked(String model) { return new Builders.RewardRanked().model(model); }
    /** Like {@link #rewardRanked(String)}, with the model in a folder. */
    public static Builders.RewardRanked rewardRanked(Path model) { return new Builders.RewardRanked().model(model); }
    /** Like {@link #rewardRanked(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.RewardRanked rewardRanked(Trained model) { return new Builders.RewardRanked().model(model); }

    /** Reward model that predicts given scores. The model is a folder or a name on the hub. */
    public static Builders.RewardRegression rewardRegression(String model) {
        return new Builders.RewardRegression().model(model);
    }
    /** Like {@link #rewardRegression(String)}, with the model in a folder. */
    public static Builders.RewardRegression rewardRegression(Path model) {
        return new Builders.RewardRegression().model(model);
    }
    /** Like {@link #rewardRegression(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.RewardRegression rewardRegression(Trained model) {
        return new Builders.RewardRegression().model(model);
    }

    /** Reward model that predicts the class (bin) of a score. The model is a folder or a name on the hub. */
    public static Builders.RewardBins rewardBins(String model) { return new Builders.RewardBins().model(model); }
    /** Like {@link #rewardBins(String)}, with the model in a folder. */
    public static Builders.RewardBins rewardBins(Path model) { return new Builders.RewardBins().model(model); }
    /** Like {@link #rewardBins(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.RewardBins rewardBins(Trained model) { return new Builders.RewardBins().model(model); }

    /** Cost model for safety: a cost above 0 means unsafe. The model is a folder or a name on the hub. */
    public static Builders.Cost cost(String model) { return new Builders.Cost().model(model); }
    /** Like {@link #cost(String)}, with the model in a folder. */
    public static Builders.Cost cost(Path model) { return new Builders.Cost().model(model); }
    /** Like {@link #cost(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Cost cost(Trained model) { return new Builders.Cost().model(model); }

    /** Process reward model: scores each step of a solution. The model is a folder or a name on the hub. */
    public static Builders.Prm prm(String model) { return new Builders.Prm().model(model); }
    /** Like {@link #prm(String)}, with the model in a folder. */
    public static Builders.Prm prm(Path model) { return new Builders.Prm().model(model); }
    /** Like {@link #prm(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Prm prm(Trained model) { return new Builders.Prm().model(model); }

    /** Proximal policy optimisation with a critic. The model is a folder or a name on the hub. */
    public static Builders.Ppo<Map<String, String>> ppo(String model) {
        return new Builders.Ppo<Map<String, String>>().model(model);
    }
    /** Like {@link #ppo(String)}, with the model in a folder. */
    public static Builders.Ppo<Map<String, String>> ppo(Path model) {
        return new Builders.Ppo<Map<String, String>>().model(model);
    }
    /** Like {@link #ppo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Ppo<Map<String, String>> ppo(Trained model) {
        return new Builders.Ppo<Map<String, String>>().model(model);
    }

    /** PPO with a limit on costs (PPO-Lagrangian). The model is a folder or a name on the hub. */
    public static Builders.PpoLag<Map<String, String>> ppoLag(String model) {
        return new Builders.PpoLag<Map<String, String>>().model(model);
    }
    /** Like {@link #ppoLag(String)}, with the model in a folder. */
    public static Builders.PpoLag<Map<String, String>> ppoLag(Path model) {
        return new Builders.PpoLag<Map<String, String>>().model(model);
    }
    /** Like {@link #ppoLag(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.PpoLag<Map<String, String>> ppoLag(Trained model) {
        return new Builders.PpoLag<Map<String, String>>().model(model);
    }

    /** PPO that samples only tokens that an earlier policy finds likely. The model is a folder or a name on the hub. */
    public static Builders.Nlpo<Map<String, String>> nlpo(String model) {
        return new Builders.Nlpo<Map<String, String>>().model(model);
    }
    /** Like {@link #nlpo(String)}, with the model in a folder. */
    public static Builders.Nlpo<Map<String, String>> nlpo(Path model) {
        return new Builders.Nlpo<Map<String, String>>().model(model);
    }
    /** Like {@link #nlpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Nlpo<Map<String, String>> nlpo(Trained model) {
        return new Builders.Nlpo<Map<String, String>>().model(model);
    }

    /** Compare each completion with the others of its prompt; no critic. The model is a folder or a name on the hub. */
    public static Builders.Grpo<Map<String, String>> grpo(String model) {
        return new Builders.Grpo<Map<String, String>>().model(model);
    }
    /** Like {@link #grpo(String)}, with the model in a folder. */
    public static Builders.Grpo<Map<String, String>> grpo(Path model) {
        return new Builders.Grpo<Map<String, String>>().model(model);
    }
    /** Like {@link #grpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Grpo<Map<String, String>> grpo(Trained model) {
        return new Builders.Grpo<Map<String, String>>().model(model);
    }

    /** Learn from rewards and from the model itself with a correct solution in its prompt. The model is a folder or
        a name on the hub. */
    public static Builders.Sdpo<Map<String, String>> sdpo(String model) {
        return new Builders.Sdpo<Map<String, String>>().model(model);
    }
    /** Like {@link #sdpo(String)}, with the model in a folder. */
    public static Builders.Sdpo<Map<String, String>> sdpo(Path model) {
        return new Builders.Sdpo<Map<String, String>>().model(model);
    }
    /** Like {@link #sdpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Sdpo<Map<String, String>> sdpo(Trained model) {
        return new Builders.Sdpo<Map<String, String>>().model(model);
    }

    /** Learn a target distribution over the completions of a prompt. The model is a folder or a name on the hub. */
    public static Builders.TargetPo<Map<String, String>> targetPo(String model) {
        return new Builders.TargetPo<Map<String, String>>().model(model);
    }
    /** Like {@link #targetPo(String)}, with the model in a folder. */
    public static Builders.TargetPo<Map<String, String>> targetPo(Path model) {
        return new Builders.TargetPo<Map<String, String>>().model(model);
    }
    /** Like {@link #targetPo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.TargetPo<Map<String, String>> targetPo(Trained model) {
        return new Builders.TargetPo<Map<String, String>>().model(model);
    }

    /** Sample each completion in proportion to its exponentiated reward, for variety. The model is a folder or a
        name on the hub. */
    public static Builders.Flowrl<Map<String, String>> flowrl(String model) {
        return new Builders.Flowrl<Map<String, String>>().model(model);
    }
    /** Like {@link #flowrl(String)}, with the model in a folder. */
    public static Builders.Flowrl<Map<String, String>> flowrl(Path model) {
        return new Builders.Flowrl<Map<String, String>>().model(model);
    }
    /** Like {@link #flowrl(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Flowrl<Map<String, String>> flowrl(Trained model) {
        return new Builders.Flowrl<Map<String, String>>().model(model);
    }

    /** One completion per prompt; the reference model estimates the expected reward. The model is a folder or a name
        on the hub. */
    public static Builders.A2po<Map<String, String>> a2po(String model) {
        return new Builders.A2po<Map<String, String>>().model(model);
    }
    /** Like {@link #a2po(String)}, with the model in a folder. */
    public static Builders.A2po<Map<String, String>> a2po(Path model) {
        return new Builders.A2po<Map<String, String>>().model(model);
    }
    /** Like {@link #a2po(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.A2po<Map<String, String>> a2po(Trained model) {
        return new Builders.A2po<Map<String, String>>().model(model);
    }

    /** GRPO with the geometric mean of importance ratios. The model is a folder or a name on the hub. */
    public static Builders.Gmpo<Map<String, String>> gmpo(String model) {
        return new Builders.Gmpo<Map<String, String>>().model(model);
    }
    /** Like {@link #gmpo(String)}, with the model in a folder. */
    public static Builders.Gmpo<Map<String, String>> gmpo(Path model) {
        return new Builders.Gmpo<Map<String, String>>().model(model);
    }
    /** Like {@link #gmpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Gmpo<Map<String, String>> gmpo(Trained model) {
        return new Builders.Gmpo<Map<String, String>>().model(model);
    }

    /** REINFORCE with the other completions of the prompt as baseline. The model is a folder or a name on the hub. */
    public static Builders.Rloo<Map<String, String>> rloo(String model) {
        return new Builders.Rloo<Map<String, String>>().model(model);
    }
    /** Like {@link #rloo(String)}, with the model in a folder. */
    public static Builders.Rloo<Map<String, String>> rloo(Path model) {
        return new Builders.Rloo<Map<String, String>>().model(model);
    }
    /** Like {@link #rloo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Rloo<Map<String, String>> rloo(Trained model) {
        return new Builders.Rloo<Map<String, String>>().model(model);
    }

    /** Plain policy gradient with the mean reward as baseline. The model is a folder or a name on the hub. */
    public static Builders.Reinforce<Map<String, String>> reinforce(String model) {
        return new Builders.Reinforce<Map<String, String>>().model(model);
    }
    /** Like {@link #reinforce(String)}, with the model in a folder. */
    public static Builders.Reinforce<Map<String, String>> reinforce(Path model) {
        return new Builders.Reinforce<Map<String, String>>().model(model);
    }
    /** Like {@link #reinforce(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Reinforce<Map<String, String>> reinforce(Trained model) {
        return new Builders.Reinforce<Map<String, String>>().model(model);
    }

    /** Clipped policy gradient with batch-normalised advantages; no critic. The model is a folder or a name on the
        hub. */
    public static Builders.ReinforcePlusPlus<Map<String, String>> reinforcePlusPlus(String model) {
        return new Builders.ReinforcePlusPlus<Map<String, String>>().model(model);
    }
    /** Like {@link #reinforcePlusPlus(String)}, with the model in a folder. */
    public static Builders.ReinforcePlusPlus<Map<String, String>> reinforcePlusPlus(Path model) {
        return new Builders.ReinforcePlusPlus<Map<String, String>>().model(model);
    }
    /** Like {@link #reinforcePlusPlus(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.ReinforcePlusPlus<Map<String, String>> reinforcePlusPlus(Trained model) {
        return new Builders.ReinforcePlusPlus<Map<String, String>>().model(model);
    }

    /** Advantage actor-critic; uses each completion once. The model is a folder or a name on the hub. */
    public static Builders.A2c<Map<String, String>> a2c(String model) {
        return new Builders.A2c<Map<String, String>>().model(model);
    }
    /** Like {@link #a2c(String)}, with the model in a folder. */
    public static Builders.A2c<Map<String, String>> a2c(Path model) {
        return new Builders.A2c<Map<String, String>>().model(model);
    }
    /** Like {@link #a2c(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.A2c<Map<String, String>> a2c(Trained model) {
        return new Builders.A2c<Map<String, String>>().model(model);
    }

    /** The largest step within a KL limit, with a critic. The model is a folder or a name on the hub. */
    public static Builders.Trpo<Map<String, String>> trpo(String model) {
        return new Builders.Trpo<Map<String, String>>().model(model);
    }
    /** Like {@link #trpo(String)}, with the model in a folder. */
    public static Builders.Trpo<Map<String, String>> trpo(Path model) {
        return new Builders.Trpo<Map<String, String>>().model(model);
    }
    /** Like {@link #trpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Trpo<Map<String, String>> trpo(Trained model) {
        return new Builders.Trpo<Map<String, String>>().model(model);
    }

    /** Fine-tune on the policy's best completions. The model is a folder or a name on the hub. */
    public static Builders.Raft<Map<String, String>> raft(String model) {
        return new Builders.Raft<Map<String, String>>().model(model);
    }
    /** Like {@link #raft(String)}, with the model in a folder. */
    public static Builders.Raft<Map<String, String>> raft(Path model) {
        return new Builders.Raft<Map<String, String>>().model(model);
    }
    /** Like {@link #raft(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Raft<Map<String, String>> raft(Trained model) {
        return new Builders.Raft<Map<String, String>>().model(model);
    }

    /** Fine-tune on completions above a rising quantile of the rewards. The model is a folder or a name on the hub. */
    public static Builders.Rft<Map<String, String>> rft(String model) {
        return new Builders.Rft<Map<String, String>>().model(model);
    }
    /** Like {@link #rft(String)}, with the model in a folder. */
    public static Builders.Rft<Map<String, String>> rft(Path model) {
        return new Builders.Rft<Map<String, String>>().model(model);
    }
    /** Like {@link #rft(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Rft<Map<String, String>> rft(Trained model) {
        return new Builders.Rft<Map<String, String>>().model(model);
    }

    /** DPO on two completions of the policy, ranked by reward. The model is a folder or a name on the hub. */
    public static Builders.OnlineDpo<Map<String, String>> onlineDpo(String model) {
        return new Builders.OnlineDpo<Map<String, String>>().model(model);
    }
    /** Like {@link #onlineDpo(String)}, with the model in a folder. */
    public static Builders.OnlineDpo<Map<String, String>> onlineDpo(Path model) {
        return new Builders.OnlineDpo<Map<String, String>>().model(model);
    }
    /** Like {@link #onlineDpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.OnlineDpo<Map<String, String>> onlineDpo(Trained model) {
        return new Builders.OnlineDpo<Map<String, String>>().model(model);
    }

    /** Online DPO on a completion of the policy and one of the reference model, with exploration. The model is a
        folder or a name on the hub. */
    public static Builders.Xpo<Map<String, String>> xpo(String model) {
        return new Builders.Xpo<Map<String, String>>().model(model);
    }
    /** Like {@link #xpo(String)}, with the model in a folder. */
    public static Builders.Xpo<Map<String, String>> xpo(Path model) {
        return new Builders.Xpo<Map<String, String>>().model(model);
    }
    /** Like {@link #xpo(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.Xpo<Map<String, String>> xpo(Trained model) {
        return new Builders.Xpo<Map<String, String>>().model(model);
    }

    /** Learn to win against a mixture of policy and reference model. The model is a folder or a name on the hub. */
    public static Builders.NashMd<Map<String, String>> nashMd(String model) {
        return new Builders.NashMd<Map<String, String>>().model(model);
    }
    /** Like {@link #nashMd(String)}, with the model in a folder. */
    public static Builders.NashMd<Map<String, String>> nashMd(Path model) {
        return new Builders.NashMd<Map<String, String>>().model(model);
    }
    /** Like {@link #nashMd(String)}, with the model of a run. An adapter is trained further. */
    public static Builders.NashMd<Map<String, String>> nashMd(Trained model) {
        return new Builders.NashMd<Map<String, String>>().model(model);
    }
}
