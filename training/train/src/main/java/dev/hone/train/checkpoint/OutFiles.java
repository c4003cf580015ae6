package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.model.hub.ModelFolder;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.tokenizer.TokenStore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The names that each kind of command can write or delete in its {@link OutFolder}. A star stands for any name. */
public enum OutFiles {
    /** A training. */
    RUN("""
            manifest.json metrics.jsonl report.html verdict(-baseline)?.json worse-answers.json held-out.json best
            rollouts.jsonl warnings.jsonl (results|tokens|judge-replies).cache trained-prompts.bin
            rehearsed-answers.json prompts-to-rate.jsonl guidelines.json
            trackio-run.txt tensorboard/events.out.tfevents.* episodes/*.episodes
            (model|model-averaged|critic|cost_critic|checkpoint-healthy)(-adapter)?/* checkpoint-\\d+/*"""),
    /** A pipeline, without the folders of its stages. */
    PIPELINE("""
            pipeline.(json|html|log) (progress|time|verdict|guidelines).json tokens.cache *.launch.yaml
            model(-adapter)?/*"""),
    /** What {@code hone rlhf} adds to its pipeline. */
    RLHF("""
            pipeline.yaml rlhf.json data.tmp ratings/rules.json
            data/(demonstrations|preferred|pairs|earlier-pairs|safety|prompts)(-held-out)?.jsonl"""),
    /** What {@code hone quickstart} adds to its pipeline. */
    QUICKSTART("""
            quickstart.yaml report.html base/* pretraining/documents.jsonl pretraining/random/*
            data/(demonstrations|questions|held-out|(held-out-)?preferences|corrections).jsonl"""),
    /** A stage that neither trains nor evaluates. */
    STAGE("""
            (gate|choice|looks|verdict|guidelines).json (rows|held-out|preferred|scores|policy-scores).jsonl
            (samples|judge-replies|rows.jsonl.judge-replies).cache
            update-lengths/*/(verdict.json|manifest.json|trained-prompts.bin) update-lengths/*/model/*"""),
    /** A sweep, without the folders of its trials. */
    SWEEP("sweep.json report.html"),
    /** The results of {@code hone evaluate}. */
    EVALUATION(
            "(evaluation|verdict|guidelines).json (answers|warnings|prompts-to-rate).jsonl report.html judge-replies.cache"),
    /** The results of {@code hone benchmark}. */
    BENCHMARK("benchmark.json answers.jsonl"),
    /** Ratings, and the rows for training that follow from them. */
    RATINGS("""
            (records|annotations|open|to-rate|ratings).jsonl rules.json
            (pairs|rankings|labels|scores|demonstrations|written-prompts|trees).jsonl"""),
    /** An export for ONNX Runtime. */
    ONNX("(hone-onnx|config|tokenizer).json model.onnx(_data)? unfinished.tmp"),
    /** What a Java program adds to a training or an evaluation. */
    PROGRAM("answer-schema.json program-guidelines.md");

    private static final Pattern MODEL = Pattern.compile("(model|critic|cost_critic|checkpoint-healthy)(-\\w+)*");
    private static final int MOST_MARK_BYTES = 1 << 22;

    private final Pattern names;

    OutFiles(String list) {
        String any = list.replace(".", "\\.").replace("*", "[^/.][^/]*").replaceAll("\\s+", "|");
        names = Pattern.compile("(" + any + ")(\\.tmp)?");
    }

    /** The existing files with such names, relative to the folder. Empty files have nothing to lose. */
    Set<String> in(Path root) {
        Set<String> found = new TreeSet<>();
        collect(root, "", found);
        return found;
    }

    private void collect(Path folder, String parent, Set<String> found) {
        for (Path child : AtomicFiles.childrenIfReadable(folder)) {
            String name = String.valueOf(child.getFileName());
            Matcher below = names.matcher(parent + name + "/");
            if (names.matcher(parent + name).matches()) {
                boolean ofUser = MODEL.matcher(parent.replace("/", "")).matches() && !ModelFolder.isPart(name);
                boolean empty = Files.isRegularFile(child, LinkOption.NOFOLLOW_LINKS) && child.toFile().length() == 0;
                if (!ofUser && !empty) { found.add(parent + name); }
            } else if (!below.matches() && below.hitEnd()) { // a name begins with this folder
                if (Files.isDirectory(child) && !(Files.isSymbolicLink(child) && MODEL.matcher(name).matches())) {
                    collect(child, parent + name + "/", found);
                } else {
                    found.add(parent + name);
                }
            }
        }
    }

    /** Whether such a command has written in a folder that has no list, for example because it is a partial copy. */
    boolean marks(Path root) {
        return switch (this) {
            case RUN -> StoredManifest.read(root).isOfRun()
                    || new RunFolder(root).checkpoints().stream().anyMatch(OutFiles::isCheckpoint);
            case PIPELINE -> json(root, StoredManifest.PIPELINE).path("stages").isObject() || RLHF.marks(root);
            case RLHF ->
                json(root, "rlhf.json").has("digests") || firstLine(root, "pipeline.yaml").matches("#.*hone rlhf.*");
            case QUICKSTART -> firstLine(root, "quickstart.yaml").matches("#.*quickstart.*");
            case STAGE -> json(root, "gate.json").has("accuracy_low")
                    || json(AtomicFiles.folderOf(root), StoredManifest.PIPELINE).path("stages")
                            .has(String.valueOf(root.getFileName()));
            case SWEEP -> json(root, "sweep.json").path("trials").path(0).has("shared");
            case EVALUATION -> json(root, "evaluation.json").path("after").isObject();
            case BENCHMARK -> json(root, "benchmark.json").has("truncated_prompts");
            case RATINGS -> isRecord(root, "records.jsonl") && Files.exists(new AnnotationFolder(root).judgements())
                    || new AnnotationFolder(root).isRecorded() || isOfStage(root);
            case ONNX -> Stream.of(json(root, "hone-onnx.json"))
                    .anyMatch(about -> about.has("format") || about.isObject() && about.isEmpty());
            case PROGRAM -> RUN.marks(root) || EVALUATION.marks(root);
        };
    }

    /** Whether Hone has written a file that the list lacks. Other ranks and commands add some, and users copy some. */
    boolean recognises(Path root, String file) {
        Path path = root.resolve(file);
        String name = String.valueOf(path.getFileName());
        if (this == RATINGS) { return isOfStage(root); }
        if (name.equals(TokenStore.FILE)) { return TokenStore.isOne(path); }
        if (name.endsWith("judge-replies.cache")) { return firstLine(root, file).startsWith("{\"key\""); }
        return file.startsWith(RunFiles.CHECKPOINT) && json(AtomicFiles.folderOf(path), Checkpoint.MANIFEST)
                .path("files").valueStream().map(each -> each.path("name").asString(""))
                .anyMatch(listed -> listed.equals(name) || name.equals(Checkpoint.MANIFEST));
    }

    private static boolean isCheckpoint(Path folder) { return json(folder, Checkpoint.MANIFEST).has("step"); }

    /** Whether a stage or a comparison has put answers into a folder of ratings. */
    private static boolean isOfStage(Path root) {
        return isRecord(root, "to-rate.jsonl") || parse(firstLine(root, "ratings.jsonl")).has("labelled_by");
    }

    private static boolean isRecord(Path root, String file) {
        return parse(firstLine(root, file)).path("id").asString("").matches("[0-9a-f]{16}");
    }

    private static JsonNode json(Path root, String file) { return parse(start(root.resolve(file))); }

    private static JsonNode parse(String text) {
        return TryParse.json(CheckpointJson.MAPPER, text).orElseGet(MissingNode::getInstance);
    }

    private static String firstLine(Path root, String file) {
        return start(root.resolve(file)).lines().filter(line -> !line.isEmpty()).findFirst().orElse("");
    }

    private static String start(Path file) {
        if (!Files.isRegularFile(file)) { return ""; }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MOST_MARK_BYTES), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            return "";
        }
    }
}
