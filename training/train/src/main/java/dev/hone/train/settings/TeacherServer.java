package dev.hone.train.settings;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.judge.HttpService;

/** A teacher behind an OpenAI-compatible endpoint that returns log-probs of given tokens. */
@SettingGroup("Teacher on a server")
public record TeacherServer(
        @Setting(doc = "OpenAI-compatible API of the teacher, such as http://host:8000/v1, instead of teacher_model."
                + " The teacher must have the student's tokenizer, and the server must return log-probs of prompts, as"
                + " vLLM does.")
        String teacherUrl,
        @Setting(doc = "Name of the teacher on the server.")
        String teacherName,
        @Setting(doc = "Environment variable with the server's API key (bearer token); empty = no key.")
        String teacherTokenEnv,
        @Setting(value = "60", above = 0, needs = "teacher_url", doc = "Seconds before a request is retried.")
        double teacherTimeout,
        @Setting(value = "5", min = 0, max = 100, needs = "teacher_url", doc = "Number of retries; the wait doubles"
                + " each time. After the last one the run ends with a checkpoint.")
        int teacherRetries,
        @Setting(value = "8", min = 1, needs = "teacher_url", doc = "Maximum number of parallel requests.")
        int teacherConcurrency) {
    private static final int MOST_BYTES = 256 << 20;

    public TeacherServer {
        Checks checks = Checks.ranges(TeacherServer.class, teacherUrl, teacherName, teacherTokenEnv, teacherTimeout,
                teacherRetries, teacherConcurrency);
        if (!teacherUrl.isEmpty()) {
            HttpService.require(checks, "teacher_url", teacherUrl, !teacherTokenEnv.isEmpty());
        }
        checks.require(!teacherUrl.isEmpty() || teacherName.isEmpty() && teacherTokenEnv.isEmpty(), "teacher_url",
                "nothing", "an address, because teacher_name or teacher_token_env is set").done();
    }

    /** Whether a server is configured. */
    public boolean named() { return !teacherUrl.isEmpty(); }

    public HttpService.Limits limits() { return new HttpService.Limits(teacherTimeout, teacherRetries, 1, MOST_BYTES); }
}
