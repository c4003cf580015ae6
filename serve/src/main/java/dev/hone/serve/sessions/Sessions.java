package dev.hone.serve.sessions;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Request;

/** The episodes of a training that agents can reach. The key of an episode opens only the address of its model. */
final class Sessions implements PathKeys {
    /** Ended episodes that late calls can still find. */
    private static final int FORMER = 10_000;
    private static final int KEY_PATH = 3;

    private final Map<String, Session> open = new HashMap<>();
    private final Map<String, Session> former = new LinkedHashMap<>() {
        @Override protected boolean removeEldestEntry(Map.Entry<String, Session> eldest) { return size() > FORMER; }
    };
    private final Deque<Session> waiting = new ArrayDeque<>();
    private boolean ended;

    /** @param offered whether agents that come by themselves can take the episodes */
    synchronized void open(List<Session> sessions, boolean offered) {
        former.values().forEach(Session::forget); // the calls of the last generation could be read until now
        sessions.forEach(session -> open.put(session.id(), session));
        if (offered) { waiting.addAll(sessions); }
        notifyAll();
    }

    synchronized void close(List<Session> sessions) {
        sessions.forEach(session -> {
            open.remove(session.id());
            former.put(session.id(), session);
        });
        waiting.removeAll(sessions);
    }

    /** Ends the waiting for tasks. */
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    /**
     * The next episode without an agent.
     *
     * @param row index of the task; empty = any
     * @param patience maximum time to wait for one
     * @throws ApiException with status 409 if the training has ended
     */
    synchronized Optional<Session> take(Optional<Integer> row, Duration patience) throws InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            if (ended) {
                throw ApiException.of(409, "the training has ended").code("training_ended")
                        .with("x-should-retry", "false");
            }
            Optional<Session> next = waiting.stream()
                    .filter(session -> row.isEmpty() || row.get() == session.task().index()).findFirst();
            if (next.isPresent()) {
                waiting.remove(next.get());
                next.get().begin();
                return next;
            }
            long left = (end - System.nanoTime()) / 1_000_000;
            if (left <= 0) { return Optional.empty(); }
            wait(left);
        }
    }

    synchronized Session require(String id) {
        Session session = open.getOrDefault(id, former.get(id));
        if (session == null) { throw ApiException.notFound("there is no session " + id).code("unknown_session"); }
        return session;
    }

    @Override public synchronized boolean open(Request request, String key) {
        List<String> path = request.path();
        if (path.size() < KEY_PATH || !path.get(0).equals("sessions") || !path.get(2).equals("v1")) { return false; }
        Session session = open.getOrDefault(path.get(1), former.get(path.get(1)));
        return session != null && session.isKey(key);
    }
}
