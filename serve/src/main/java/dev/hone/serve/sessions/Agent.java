package dev.hone.serve.sessions;

import module java.base;
import dev.hone.reward.Score;

/** An agent that works on tasks with the policy as its model. It needs no other change than a base URL and a key. */
@FunctionalInterface
public interface Agent {
    /**
     * Works on a task. The thread is interrupted if the time is over.
     *
     * @return the reward of the episode; empty if only the configured rewards score it
     * @throws Exception if the agent failed; its episode is left out of the training and counted
     */
    Optional<Score> work(AgentTask task) throws Exception;
}
