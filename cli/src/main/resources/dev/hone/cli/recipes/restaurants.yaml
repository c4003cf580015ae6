# RLHF on people's ratings: a model learns to describe a restaurant from a list of facts.
# The stages are like those of hone rlhf, with fixed settings and a small encoder as reward_base.
# hone recipe writes the rows into restaurants-data.
# Data: Novikova, Dušek and Rieser, arXiv 1706.09254 (CC BY-SA 4.0); Dušek, Novikova and Rieser, arXiv 1901.07931.
out: runs/restaurants
result: [grpo, sft]               # runs/restaurants/model is GRPO's model if that is better, otherwise that of SFT
model: HuggingFaceTB/SmolLM2-135M
chat_template: none
max_completion_length: 80
save_steps: 0.2
stages:
  - command: sft
    name: demonstrations          # people's descriptions
    data: restaurants-data/demonstrations.jsonl
    task_kind: examples
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 7.5e-4
    per_device_train_batch_size: 4
    num_train_epochs: 1
    warmup_ratio: 0.05
    rehearsal_rows: 1             # the initial model's answers to general questions
    eval_split: 0.05
    verdict: false
  - command: sft                  # the answers that raters preferred
    data: restaurants-data/preferred.jsonl
    eval_data: restaurants-data/preferred-held-out.jsonl
    task_kind: examples
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 7.5e-4
    per_device_train_batch_size: 4
    num_train_epochs: 1
    warmup_ratio: 0.05
    rehearsal_rows: 1
  - command: reward
    model: cross-encoder/ms-marco-MiniLM-L6-v2 # 23M parameters; its training data are for research only
    chat_template: ""             # it reads the facts and the description as a pair of texts
    data: restaurants-data/pairs.jsonl
    eval_data: restaurants-data/pairs-held-out.jsonl
    spoiled_pairs: 0.5            # people rated no answers that repeat themselves, but a policy will write them
    similar_prompt_pairs: 0.3     # nor answers with one wrong fact, such as a missing "not"
    learning_rate: 1e-4
    per_device_train_batch_size: 16
    num_train_epochs: 1
    warmup_ratio: 0.05
  - command: gate
    chat_template: ""
    reward_model: stage reward
    data: restaurants-data/pairs-held-out.jsonl
    fail_if_length_suffices: true
  - command: grpo
    reward_model: stage reward
    data: restaurants-data/prompts.jsonl
    eval_data: restaurants-data/prompts-held-out.jsonl
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 5.3e-4
    num_generations: 8
    per_device_train_batch_size: 32
    max_steps: 24
    beta: 0.05
    outlier_penalty: 4            # keeps answers like those that the reward model knows
    stop_on_collapse: true
    rehearsal_rows: 4
    verdict_answers: restaurants-data/preferred-held-out.jsonl
    ptx_data: restaurants-data/preferred.jsonl # keeps the details that the reward model ignores
    ptx_coef: 0.1
    ptx_batch_size: 4
    eval_steps: 24
    load_best_model_at_end: false
    logging_steps: 1
  - command: evaluate             # samples for new prompts, beside those of the SFT model
    data: restaurants-data/test.jsonl
    prompt_field: prompt
    temperature: 1
    reward: regex(as=good, fact=check) # a rule that no stage learns from: all facts, no others, no repetition
