package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.config.io.TryParse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stores replies of chat models in a JSON Lines file, by the digest of address and request. Each has the identity of its
 * judge. Further lines record whether two identities belong to one model. Thread-safe.
 */
final class ReplyCache {
    private static final JsonMapper JSON = new JsonMapper();

    private final Path file;
    private final Map<String, Entry> replies = new ConcurrentHashMap<>();
    private final Map<JudgeIdentity, Set<JudgeIdentity.Name>> varying = new ConcurrentHashMap<>();
    private final Map<Pair, Boolean> comparisons = new ConcurrentHashMap<>();

    record Entry(ChatReply reply, JudgeIdentity judge) {}

    private record Pair(JudgeIdentity former, JudgeIdentity now) {}

    /** Opens or creates a file. Ignores an incomplete line after a crash. */
    ReplyCache(Path file) {
        this.file = file;
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) { Files.createDirectories(folder); }
            append("");
            try (BufferedReader lines = new BufferedReader( // accepts incomplete characters
                    new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
                lines.lines().forEach(line -> TryParse.json(JSON, line).ifPresent(this::load));
            }
        } catch (IOException | UncheckedIOException failure) {
            throw unusable("opened", failure);
        }
    }

    private void load(JsonNode entry) {
        String key = entry.path("key").asString("");
        JudgeIdentity judge = JudgeIdentity.read(entry.path("judge"));
        if (entry.path("reply").isString()) {
            replies.put(key, new Entry(
                    ChatReply.of(entry.path("reply").stringValue(), entry.path("first_tokens").propertyStream()
                            .collect(Collectors.toMap(Map.Entry::getKey, token -> token.getValue().asDouble(0)))),
                    judge));
        } else if (entry.path("failure").isString()) {
            replies.put(key, new Entry(ChatReply.failed(entry.path("failure").stringValue()), judge));
        } else if (entry.path("same").isBoolean()) {
            comparisons.put(new Pair(judge, JudgeIdentity.read(entry.path("now"))), entry.path("same").booleanValue());
        }
        Stream.of(JudgeIdentity.Name.values()).filter(name -> entry.path("varies").valueStream()
                .anyMatch(each -> each.asString("").equals(name.name()))).forEach(varying(judge)::add);
    }

    static String key(String address, ChatRequest request) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(address.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.digest(request.json(Set.of())));
    }

    Path file() { return file; }

    boolean isEmpty() { return replies.isEmpty(); }

    Optional<Entry> find(String key) { return Optional.ofNullable(replies.get(key)); }

    /** The names that have changed from reply to reply, as behind a load balancer. They do not identify the model. */
    Set<JudgeIdentity.Name> varying(JudgeIdentity judge) {
        return varying.computeIfAbsent(judge, _ -> ConcurrentHashMap.newKeySet());
    }

    /** Empty if the two have not been compared. */
    Optional<Boolean> isSame(JudgeIdentity former, JudgeIdentity now) {
        return former.equals(now) ? Optional.of(true) : Optional.ofNullable(comparisons.get(new Pair(former, now)));
    }

    boolean isReplaced(JudgeIdentity judge) {
        return comparisons.entrySet().stream().anyMatch(each -> !each.getValue() && each.getKey().former.equals(judge));
    }

    void compared(JudgeIdentity former, JudgeIdentity now, boolean same) {
        comparisons.put(new Pair(former, now), same);
        write(JSON.createObjectNode().put("same", same).set("judge", former.stored()).set("now", now.stored()));
    }

    /** @param varies the names in which the reply differs from its judge's trial */
    void add(String key, Entry stored, Set<JudgeIdentity.Name> varies) {
        replies.put(key, stored);
        varying(stored.judge).addAll(varies);
        ChatReply reply = stored.reply;
        ObjectNode entry = JSON.createObjectNode().put("key", key);
        reply.text().ifPresentOrElse(text -> entry.put("reply", text), () -> entry.put("failure", reply.failure()));
        if (!reply.firstTokens().isEmpty()) { entry.set("first_tokens", JSON.valueToTree(reply.firstTokens())); }
        if (!varies.isEmpty()) { entry.set("varies", JSON.valueToTree(varies)); }
        write(entry.set("judge", stored.judge.stored()));
    }

    private void write(ObjectNode entry) {
        try {
            append("\n" + entry + "\n"); // the first line break ends a line that a crash has torn
        } catch (IOException failure) {
            throw unusable("written", failure);
        }
    }

    /** Writes with one system call, because several ranks share the file. */
    private synchronized void append(String text) throws IOException {
        try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private JudgeException unusable(String action, Exception failure) {
        return new JudgeException("the judge's cache " + file + " cannot be " + action + ": " + failure.getMessage()
                + ". Name another file with judge(cache=FILE)");
    }
}
