package dev.hone.serve.annotate;

import module java.base;

import dev.hone.config.io.Sha256;
import dev.hone.serve.Json;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;

/**
 * The conversations of {@link Task#TREE}. A record is a conversation so far, and a judgement is its next turn. Each
 * written turn yields a record for the turn after it. These records follow from the judgements and are not stored, so
 * a turn that is taken back or rewritten also withdraws the turns below it.
 */
final class Trees {
    private static final int USUAL_TURNS = 4;
    private static final int DIGITS = 16;

    private final int maxTurns;

    Trees(AnnotationSettings settings) { this.maxTurns = settings.maxTurns().orElse(USUAL_TURNS); }

    /** The first records: requests for a first prompt, and the data's conversations with each of their answers. */
    static List<Item> roots(int newPrompts, List<Item> data) {
        List<Item> roots = new ArrayList<>();
        for (Item item : data) {
            if (item.answers().isEmpty()) { roots.add(item); }
            item.answers().forEach(answer -> roots.add(after(item.prompt(), Message.assistant(answer))));
        }
        for (int number = 1; number <= newPrompts; number++) {
            roots.add(new Item("prompt-" + number, List.of(), List.of(), "", Set.of()));
        }
        return roots;
    }

    private static Item after(List<Message> before, Message turn) {
        return Item.of(Stream.concat(before.stream(), Stream.of(turn)).toList(), List.of(), "");
    }

    private static Item child(Item parent, Judgement judgement) {
        boolean asks = parent.prompt().isEmpty()
                || Set.of(Role.SYSTEM, Role.ASSISTANT).contains(parent.prompt().getLast().role());
        return after(parent.prompt(), asks ? Message.user(judgement.text()) : Message.assistant(judgement.text()));
    }

    private static List<Message> spoken(List<Message> turns) {
        return turns.stream().filter(turn -> turn.role() != Role.SYSTEM).toList();
    }

    /**
     * The records after the written turns of a record. A complete conversation has no record, unless it was continued under a
     * higher limit.
     *
     * @param done returns the finished judgements of a record
     */
    List<Item> children(Item item, Function<String, List<Judgement>> done) {
        return done.apply(item.id()).stream().map(judgement -> child(item, judgement))
                .filter(child -> spoken(child.prompt()).size() < maxTurns || !done.apply(child.id()).isEmpty())
                .toList();
    }

    /** The first turn of a conversation names its tree. */
    static String tree(Item item, Judgement judgement) {
        return spoken(item.prompt()).stream().findFirst().map(Message::content).orElse(judgement.text());
    }

    /** The rows of one tree by file: whole dialogues, conversations that end with a written prompt, and the tree. */
    static Map<String, List<Map<String, Object>>> rows(Object tree, Map<Item, List<Judgement>> judged) {
        Set<List<Message>> written = new LinkedHashSet<>();
        judged.forEach((item, all) -> all.stream().filter(each -> tree(item, each).equals(tree))
                .forEach(each -> written.add(child(item, each).prompt())));
        Set<List<Message>> dialogues = new LinkedHashSet<>(ending(written, Role.ASSISTANT));
        for (List<Message> turns : ending(written, Role.ASSISTANT)) { // a longer dialogue trains its beginning, too
            for (int end = 1; end < turns.size(); end++) { dialogues.remove(turns.subList(0, end)); }
        }
        Node forest = new Node(new LinkedHashMap<>());
        written.forEach(turns -> forest.add(spoken(turns)));
        return Map.of("demonstrations",
                dialogues.stream().map(turns -> Json.object("messages", Item.turns(turns))).toList(),
                "written-prompts",
                ending(written, Role.USER).stream().map(turns -> Json.object("prompt", Item.turns(turns))).toList(),
                "trees", forest.messages("").stream().map(root -> Json.object("message_tree_id",
                        Objects.requireNonNull(root.get("message_id")), "tree_state", "ready_for_export", "prompt",
                        root))
                        .toList());
    }

    private static List<List<Message>> ending(Set<List<Message>> conversations, Role role) {
        return conversations.stream().filter(turns -> turns.getLast().role() == role).toList();
    }

    /** The turns that follow a conversation. */
    private record Node(Map<Message, Node> replies) {
        void add(List<Message> turns) {
            Node node = this;
            for (Message turn : turns) {
                node = node.replies.computeIfAbsent(new Message(turn.role(), turn.content()),
                        _ -> new Node(new LinkedHashMap<>()));
            }
        }

        /** In Open-Assistant's form; {@code parent} is empty for first prompts. */
        List<Map<String, Object>> messages(String parent) {
            List<Map<String, Object>> messages = new ArrayList<>();
            replies.forEach((turn, below) -> {
                String id = Sha256.hex((parent + turn.content()).getBytes(StandardCharsets.UTF_8)).substring(0, DIGITS);
                Map<String, Object> message = TrainingRows.node(id, turn.role(), turn.content());
                if (!parent.isEmpty()) { message.put("parent_id", parent); }
                message.put("replies", below.messages(id));
                messages.add(message);
            });
            return messages;
        }
    }
}
