package dev.hone.train.distillation;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.RowList;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.StoredTensors;
import dev.hone.objective.AlignedInputs;
import dev.hone.objective.LossInputs;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.distillation.AlignedObjective;
import dev.hone.objective.distillation.AlignedObjective.Joining;
import dev.hone.objective.distillation.AnswerObjective;
import dev.hone.objective.registry.Objectives;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.DataException;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.TokenAlignment;
import dev.hone.text.encode.TokenMap;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.StepSize;
import dev.hone.train.loop.TokenLoss;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Training;
import dev.hone.train.loop.TrainingRows;
import dev.hone.train.offline.FollowingCopy;
import dev.hone.train.offline.OfflineRecipe;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.offline.ReferenceReader;
import dev.hone.train.offline.ReferenceStore;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.PlannedModel.Updates;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.report.RunListener;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.TeacherServer;
import dev.hone.train.settings.TeacherSettings;

/**
 * Distillation: trains a student on the probabilities of a teacher, with completions from the data or generated ones.
 */
public final class DistillationRecipe extends OfflineRecipe<Decoder> {
    private final Objective<?> objective;
    private final boolean aligned;
    private final TeacherSettings named;
    private final Optional<PlannedModel> planned;
    private final ModelOpening opening;
    private final List<String> warnings;
    private final Optional<ServedTeacher> served;
    private final Optional<TeacherPrompts> prompts;

    /** @param objective compares probabilities of the same tokens, or of the same spans of text */
    public DistillationRecipe(RunPlan plan, Objective<?> objective) {
        JobSettings settings = plan.settings();
        boolean aligned = Objectives.inputs(objective.getClass()) == AlignedInputs.class;
        TeacherSettings named = plan.distillation().orElseThrow();
        TeacherServer server = settings.own(TeacherServer.class);
        Checks checks = new Checks();
        named.require(checks, server);
        checks.require(!server.named() || !aligned, "teacher_url", server.teacherUrl(), "nothing",
                "This method compares the sorted probabilities of the whole vocabulary.")
                .require(!server.named() || !settings.data().packing(), "packing", true, "false with teacher_url",
                        "The server scores each row separately.")
                .require(!server.named() || !objective.needs().contains(Need.ROW_LENGTHS), "teacher_url",
                        server.teacherUrl(), "nothing",
                        "This method needs the teacher's log-probs of the student's top tokens, but a server returns"
                                + " only its own top tokens.")
                .require(!named.writes() || !settings.data().packing(), "packing", true,
                        "false with lmbda above 0 or seq_kd", "Completions are generated for each row's prompt"
                                + " separately.")
                .require(named.teacherTopK() == 0 || !settings.data().packing(), "packing", true,
                        "false with teacher_top_k", "The teacher's log-probs are cached per row.")
                .require(named.privilegedContext().isEmpty() || !settings.data().packing(), "packing", true,
                        "false with privileged_context", "The teacher has a separate prompt for each row.")
                .require(!aligned || !settings.data().packing(), "packing", true, "false",
                        "The tokens of the two tokenizers are aligned row by row.")
                .require(!aligned || named.privilegedContext().isEmpty(), "privileged_context",
                        named.privilegedContext(), "nothing", "This method requires that teacher and student read the"
                                + " same text.")
                .require(!objective.needs().contains(Need.TEACHER_RETURNS) || named.privilegedContext().isEmpty(),
                        "privileged_context", named.privilegedContext(), "nothing",
                        "The teacher scores the whole completion after the student's prompt.")
                .require(!(objective instanceof AnswerObjective answers) || answers.compares() || named.lmbda() == 1,
                        "lmbda",
                        named.lmbda(), "1", "This method learns only from completions of the student.")
                .require(!objective.needs().contains(Need.ROW_LENGTHS)
                        || named.teacherTopK() == 0 && !settings.data().packing(), "packing or teacher_top_k",
                        "in use", "neither", "The loss is a mean over rows and uses the student's top tokens.")
                .require(!aligned || named.teacherTopK() == 0, "teacher_top_k", named.teacherTopK(), "0",
                        "This method compares the sorted probabilities of the whole vocabulary.")
                .require(!aligned || !named.seqKd(), "seq_kd", true, "false",
                        "The teacher has a different tokenizer: generate its completions with hone generate, and"
                                + " train on that file.")
                .done();
        List<String> warnings = named.teacherModel().map(folder -> warnings(settings, folder))
                .orElse(List.of());
        super(settings, TrainingData.demonstrations(settings.text(), settings.data(),
                SampleOrder.Reads.of(settings)));
        this.objective = objective;
        this.aligned = aligned;
        this.named = named;
        this.planned = plan.model(Use.TEACHER);
        this.opening = ModelOpening.of(settings);
        this.served = Optional.of(server).filter(TeacherServer::named)
                .map(each -> ServedTeacher.open(each, named.teacherTopK(), data.tokenizer()));
        this.warnings = warnings;
        this.prompts = named.privilegedContext().isEmpty()
                ? Optional.empty()
                : Optional.of(TeacherPrompts.read(settings, named, data.template()));
        if (named.writes() || prompts.isPresent()) { requirePrompts(); }
    }

    /**
     * Checks the teacher's files before any data is read.
     *
     * @throws ModelException if there is no model
     */
    private static List<String> warnings(JobSettings settings, Path folder) {
        StoredTensors.ofModel(AdapterFolder.weights(folder)).close();
        long student = ParameterCount.of(HubConfig.read(AdapterFolder.weights(settings.model().model()))).parameters();
        long others = ParameterCount.of(HubConfig.read(AdapterFolder.weights(folder))).parameters();
        return others >= student
                ? List.of()
                : List.of(
                        String.format(Locale.ROOT, "teacher_model has %,d parameters, fewer than the student's %,d: a"
                                + " larger teacher usually gives better results", others, student));
    }

    private void requirePrompts() {
        if (data.training().examples().stream().allMatch(row -> AnswerWriter.prompt(row).length <= 1)) {
            throw new DataException("the rows are texts without prompts, so no completions can be generated: expected"
                    + " prompts with completions, or dialogues. To distil on the texts themselves, set --lmbda 0"
                    + " without seq_kd");
        }
    }

    @Override public String title() { return "Distillation"; }

    @Override public Reading reading() {
        Reading read = super.reading();
        return new Reading(read.tokenizer(), read.template(), read.schema(),
                Stream.concat(read.warnings().stream(), warnings.stream()).toList(), read.wholeTexts());
    }

    @Override
    public Decoder open(DType dtype, Device device) { return opening.policy(dtype, device, data.tokenizer()); }

    @Override public Training prepare(Run run, Decoder student) {
        TrainingRows rows = rows(examples -> prompts.isEmpty()
                ? examples
                : RowList.map(examples, AnswerWriter::lastReply));
        served.ifPresent(run::own);
        Optional<FollowingCopy> moving = planned.filter(PlannedModel::follows)
                .map(model -> run.own(
                        new FollowingCopy("teacher", opening.policy(dtype(student), student.device(), data.tokenizer()),
                                student, named.teacherUpdateRate(), named.teacherSyncSteps(), false)));
        Optional<ReferenceModel> teacher = planned.filter(model -> model.updates() != Updates.CACHED)
                .map(model -> moving.map(copy -> ReferenceModel.itself(copy.decoder()))
                        .orElseGet(() -> run.frozen(() -> teacher(student))));
        StepSize size = rows.size();
        StepPlan plan = run.plan(named.writes()
                ? size.withCompletions(longestPrompt(rows) + named.maxNewTokens(), settings.training().rowsPerStep(),
                        named.numIterations())
                : size);
        RowColumns columns = columns(student, rows, plan, run);
        TrainStep step = new TokenStep(student, loss(student, teacher), plan.options());
        EpochBatches batches = rows.batches(plan, columns);
        return new Training(named.writes() ? answered(batches, student, teacher, plan, run) : batches, step,
                rows.evaluation(step, plan, columns), subject(student)).with(moving);
    }

    private static int longestPrompt(TrainingRows rows) {
        return rows.training().stream().mapToInt(row -> AnswerWriter.prompt(row).length).max().orElse(0);
    }

    /** Batches with completions that student or teacher generate. */
    private BatchSource answered(EpochBatches batches, Decoder student, Optional<ReferenceModel> teacher, StepPlan plan,
            Run run) {
        StoppingCriteria stop = StoppingCriteria.at(data.modelText().endTokens());
        ReferenceModel writer = ReferenceModel.itself(student);
        TeacherReturns returns = new TeacherReturns(writer, teacher, served,
                Optional.of(objective).filter(AnswerObjective.class::isInstance).map(AnswerObjective.class::cast),
                named.numIterations() > 1, plan.microbatches(), run.listener());
        return new AnsweredBatches(batches, new AnswerWriter(named, stop, settings.training().seed()), writer, teacher,
                returns, plan.microbatches());
    }

    /** Computes the teacher's columns in advance and stores them on disk. */
    private RowColumns columns(Decoder student, TrainingRows all, StepPlan plan, Run run) {
        Path cache = named.teacherCache().orElse(new RunFolder(settings.run().out()).reference());
        if (served.isPresent()) {
            return new TeacherStore(served.get(), run.listener().notices()).columns(cache, all.training(),
                    store -> new ReferenceReader(reading(served.get(), run.listener()), store,
                            () -> ReferenceModel.itself(student), plan.microbatches(), run.listener(), true));
        }
        if (named.teacherTopK() == 0) { return RowColumns.NONE; }
        BestTokens best = best(student);
        List<Path> folders = Stream.of(AdapterFolder.weights(folder()), folder()).distinct().toList();
        String form = best + " " + dtype(student) + " " + codes() + " "
                + folders.stream().map(plan.weights()::of).toList();
        ReferenceReader reader = new ReferenceReader(best, new ReferenceStore(cache, form), () -> teacher(student),
                plan.microbatches(), run.listener(), false);
        return new RowColumns() {
            @Override public List<Example> fill(List<Example> rows) {
                List<Example> read = reader.fill(rows);
                run.listener().message(String.format(Locale.ROOT, "the teacher's top %,d of %,d tokens hold %.2f %%"
                        + " of its probability; the other tokens count as one class", best.count(), best.vocabulary(),
                        100 * (1 - best.leftOut(read))));
                return read;
            }

            @Override public boolean canWait() { return false; }
        };
    }

    private static ReferenceReader.Reading reading(ServedTeacher teacher, RunListener listener) {
        return new ReferenceReader.Reading() {
            @Override public Column column() { return Column.TEACHER; }

            @Override public List<Example> of(Decoder student, List<Example> rows, Microbatches microbatches) {
                return teacher.of(rows, microbatches.ranks(), listener.notices());
            }
        };
    }

    private BestTokens best(Decoder student) {
        int others = HubConfig.read(AdapterFolder.weights(folder())).count("vocab_size");
        return new BestTokens(named.teacherTopK(), Math.min(student.vocabulary(), others));
    }

    private TokenLoss loss(Decoder student, Optional<ReferenceModel> teacher) {
        if (served.isPresent()) { return loss(new BestTokens(served.get().events(), student.vocabulary(), true)); }
        if (teacher.isEmpty()) { return loss(best(student)); }
        if (aligned) { return loss(aligned(student, teacher.get())); }
        return objective instanceof AnswerObjective answers && !answers.compares()
                ? loss(WrittenTokens.alone())
                : loss(new TeacherModel(teacher.get(), forTeacher()));
    }

    /** Converts the student's rows, unless the teacher reads the same tokens. */
    private Optional<UnaryOperator<Example>> forTeacher() {
        Optional<TeacherImages> images = data.hasImages()
                ? TeacherImages.of(data.tokenizer(), settings.model().model(), folder())
                : Optional.empty();
        return Stream.<UnaryOperator<Example>>concat(prompts.stream(), images.stream())
                .reduce((first, second) -> row -> second.apply(first.apply(row)));
    }

    private Path folder() { return named.teacherModel().orElse(settings.model().model()); }

    @SuppressWarnings("unchecked") // the input class is the type argument of the objective
    private <S extends LossInputs> TokenLoss loss(Teacher<S> from) {
        return new TeacherLoss<>(from, (Objective<S>) objective);
    }

    private AlignedTeacher aligned(Decoder student, ReferenceModel opened) {
        Tokenizer others = ModelText.open(folder(), "none").tokenizer();
        int teachers = opened.decoder().vocabulary();
        AlignedTeacher.CommonTokens common = AlignedTeacher.CommonTokens.of(data.tokenizer().vocabulary(),
                student.vocabulary(), others.vocabulary(), teachers);
        AlignedObjective compares = (AlignedObjective) objective;
        boolean projects = compares.joining() == Joining.MAPPED_MEAN;
        if (projects || compares.pairsByMap()) {
            TokenMap map = TokenMap.of(data.tokenizer(), student.vocabulary(), others, teachers);
            common = projects ? common.projected(map) : common.paired(map, student.vocabulary(), teachers);
        }
        return new AlignedTeacher(opened, common, ids -> TokenAlignment.of(ids, data.tokenizer(), others),
                compares.joining());
    }

    /** A separate model, or the student's frozen base if the teacher is the same model. */
    private ReferenceModel teacher(Decoder student) {
        Path folder = folder();
        if (planned.orElseThrow().weights() == Weights.NONE) {
            return ReferenceModel.within(student, Optional.of(folder).filter(AdapterFolder::isAdapter));
        }
        return ReferenceModel.of(Models.decoder(folder, dtype(student), student.device(), codes()));
    }

    private DType dtype(Decoder student) {
        if (named.teacherDtype() != ComputeDType.AUTO) { return named.teacherDtype().on(student.device()); }
        boolean overflows = student.dtype() == DType.FLOAT16 && named.teacherModel()
                .filter(folder -> !Families.fitsFp16(HubConfig.read(AdapterFolder.weights(folder)))).isPresent();
        return overflows ? DType.FLOAT32 : student.dtype();
    }

    /** By default an adapter opens on the base that it was trained on. */
    private Quantisation codes() {
        return named.codes().equals(Quantisation.NONE) ? WeightFormat.trained(folder()) : named.codes();
    }
}
