package dev.hone.train.distillation;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.reward.judge.HttpService;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.DataException;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.settings.TeacherServer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A teacher behind an OpenAI-compatible endpoint. It receives rows as token ids and returns the log-probs of each
 * trained token and of the most probable tokens. They come as {@code prompt_logprobs} (vLLM), or as the
 * {@code logprobs} of an echoed prompt.
 *
 * @param best number of most probable tokens
 */
record ServedTeacher(TeacherServer settings, int best, Tokenizer tokenizer, HttpService service,
        Map<String, Integer> texts) implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String NUMBERED = "token_id:";

    /** @throws dev.hone.config.ConfigException if the key is not in the environment */
    static ServedTeacher open(TeacherServer settings, int best, Tokenizer tokenizer) {
        URI address = HttpService.route(settings.teacherUrl(), "/completions");
        return new ServedTeacher(settings, best, tokenizer, new HttpService(address,
                HttpService.token("teacher_token_env", settings.teacherTokenEnv()), settings.limits()),
                new ConcurrentHashMap<>());
    }

    /** Events per token: the trained token and the most probable ones. */
    int events() { return best + 1; }

    /**
     * Adds the log-probs of the teacher.
     *
     * @param log receives messages while the server is unavailable
     * @throws UnavailableException if the server does not respond
     * @throws DataException if the response lacks log-probs of these tokens
     */
    List<Example> of(List<Example> rows, Collective ranks, Consumer<String> log) {
        List<Callable<float[]>> requests = ranks.share(rows).stream()
                .<Callable<float[]>>map(row -> () -> value(row, log)).toList();
        List<float[]> local = HttpService.together(requests, settings.teacherConcurrency());
        return Example.with(rows, Column.TEACHER, Microbatches.joined(ranks, local, float[].class));
    }

    private float[] value(Example row, Consumer<String> log) throws InterruptedException {
        int[] ids = row.packed().ids();
        if (ImageTokens.any(ids)) {
            throw new DataException("a row has an image, but teacher_url gets only token ids: use teacher_model");
        }
        HttpService.Reply reply = service.post(request(ids),
                failure -> Notice.warning("teacher", "waiting for the teacher: " + failure).sendTo(log));
        if (reply.body().isEmpty()) {
            throw new UnavailableException("the teacher at " + settings.teacherUrl() + " does not answer: "
                    + reply.failure() + " (up to "
                    + (settings.teacherRetries() + 1) + " attempts for temporary errors)");
        }
        JsonNode choice = choice(reply.body().get());
        List<float[]> places = new ArrayList<>();
        for (int i = 0; i < ids.length; i++) {
            if (row.packed().weight()[i] != 0) { places.add(place(choice, ids[i], i)); }
        }
        return Example.concat(places);
    }

    private byte[] request(int[] ids) {
        ObjectNode request = JSON.createObjectNode();
        if (!settings.teacherName().isEmpty()) { request.put("model", settings.teacherName()); }
        IntStream.of(ids).forEach(request.putArray("prompt")::add);
        request.put("max_tokens", 1).put("temperature", 0).put("echo", true).put("logprobs", Math.max(1, best))
                .put("prompt_logprobs", Math.max(1, best)).put("return_tokens_as_token_ids", true);
        return JSON.writeValueAsBytes(request);
    }

    private JsonNode choice(byte[] body) {
        try {
            return JSON.readTree(body).path("choices").path(0);
        } catch (JacksonException notJson) {
            throw unreadable("a response that is not JSON");
        }
    }

    private DataException unreadable(String found) {
        return new DataException(
                "the teacher at " + settings.teacherUrl() + " returned " + found
                        + ", expected log-probs of each token of the prompt, as vLLM returns them for /v1/completions"
                        + " with prompt_logprobs");
    }

    /** [2·events] ids, then log-probs; missing events have −∞. */
    private float[] place(JsonNode choice, int token, int at) {
        Map<Integer, Float> known = new HashMap<>();
        JsonNode exact = choice.path("prompt_logprobs").path(at);
        JsonNode echoed = choice.path("logprobs");
        if (exact.isObject()) {
            exact.forEachEntry((id, value) -> known.put(Integer.valueOf(id), value.path("logprob").floatValue()));
            requireSameToken(exact.path(String.valueOf(token)), token);
        } else {
            echoed.path("top_logprobs").path(at)
                    .forEachEntry((text, value) -> id(text).ifPresent(id -> known.put(id, value.floatValue())));
            JsonNode logProb = echoed.path("token_logprobs").path(at);
            if (logProb.isNumber()) { known.put(token, logProb.floatValue()); }
        }
        Float standing = known.remove(token);
        if (standing == null) { throw unreadable("no log-prob of token " + token + " at position " + at); }
        float[] place = new float[2 * events()];
        Arrays.fill(place, events(), place.length, Float.NEGATIVE_INFINITY);
        place[0] = token;
        place[events()] = standing;
        int next = 1;
        for (Map.Entry<Integer, Float> each : known.entrySet().stream()
                .sorted(Map.Entry.<Integer, Float>comparingByValue().reversed()).limit(best).toList()) {
            place[next] = each.getKey();
            place[events() + next++] = each.getValue();
        }
        return place;
    }

    /** Detects a different vocabulary if the server returns the text of the token. */
    private void requireSameToken(JsonNode value, int token) {
        String theirs = value.path("decoded_token").asString("").strip();
        String decoded = tokenizer.decode(new int[]{token}).strip();
        if (theirs.matches("\\w+") && decoded.matches("\\w+") && !theirs.equals(decoded)) {
            throw new DataException(
                    "the teacher at " + settings.teacherUrl() + " has a different vocabulary than the student:"
                            + " token " + token + " is \"" + theirs + "\", expected \"" + decoded
                            + "\". Serve a model of the student's family, or use hone gold with the teacher's folder");
        }
    }

    /** The token with this text; empty if there is none or more than one. */
    private Optional<Integer> id(String text) {
        if (text.startsWith(NUMBERED)) { return Optional.of(Integer.valueOf(text.substring(NUMBERED.length()))); }
        synchronized (texts) {
            if (texts.isEmpty()) {
                for (int id = 0; id < tokenizer.vocabulary().size(); id++) {
                    texts.merge(tokenizer.decode(new int[]{id}), id, (one, other) -> -1);
                }
            }
        }
        return Optional.ofNullable(texts.get(text)).filter(id -> id >= 0);
    }

    @Override public void close() { service.close(); }
}
