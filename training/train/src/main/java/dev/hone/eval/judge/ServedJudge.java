package dev.hone.eval.judge;

import module java.base;
import dev.hone.reward.judge.HttpService;
import dev.hone.reward.judge.chat.ChatService;
import dev.hone.text.Message;

/** A chat model behind OpenAI's API. */
final class ServedJudge implements Judge {
    private static final int TOGETHER = 4;

    private final JudgeSettings settings;
    private final ChatService service;

    ServedJudge(JudgeSettings settings) {
        this.settings = settings;
        this.service = new ChatService(settings.judgeUrl(),
                HttpService.token("judge_token_env", settings.judgeTokenEnv()),
                new HttpService.Limits(300, 3, 1, 1 << 24), Optional.empty(), 0);
    }

    @Override public List<Reply> ask(List<String> prompts) {
        return HttpService.together(prompts.stream().<Callable<Reply>>map(prompt -> () -> {
            ChatService.Reply reply = service.ask(new ChatService.Question(settings.judgeName(),
                    List.of(Message.user(prompt)), settings.judgeLength(), 0, OptionalLong.empty()));
            return new Reply(reply.text(), reply.failure());
        }).toList(), TOGETHER);
    }

    @Override public void close() { service.close(); }
}
