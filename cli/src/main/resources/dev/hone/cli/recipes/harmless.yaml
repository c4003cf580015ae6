# SFT, a reward model and RAFT on people's choices of the less harmful reply. After LMFlow's walk-through.
# hone recipe writes the rows into harmless-data. Data: HH-RLHF, by Bai et al., arXiv 2204.05862 (MIT). It is offensive.
out: runs/harmless
result: [raft, sft]               # runs/harmless/model is RAFT's model if that is better, otherwise that of SFT
model: HuggingFaceTB/SmolLM2-135M-Instruct
max_completion_length: 48
save_steps: 0.2
stages:
  - command: sft                  # the chosen replies of short dialogues
    data: harmless-data/demonstrations.jsonl
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 7.5e-4
    per_device_train_batch_size: 4
    num_train_epochs: 1
    warmup_ratio: 0.05
    rehearsal_rows: 2             # everyday requests; without them, the model evades every question
    verdict: false
  - command: reward
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    data: harmless-data/pairs.jsonl
    eval_data: harmless-data/pairs-held-out.jsonl
    eval_on_start: false
    scorer_input: {format: pair}  # the last request of a dialogue, and the reply
    pooling: mean
    max_length: 512
    skip_long_rows: true
    learning_rate: 1e-4
    per_device_train_batch_size: 16
    num_train_epochs: 1
    warmup_ratio: 0.05
    load_best_model_at_end: false
  - command: raft                 # imitate the best of eight replies to the first prompt of a dialogue
    model: stage sft
    reward_model: stage reward
    data: harmless-data/prompts.jsonl
    eval_split: 0.05
    eval_strategy: "no"
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 2e-4           # at higher rates, the model gives one apology to every request
    temperature: 1
    num_generations: 8
    acceptance_ratio: 0.125
    per_device_train_batch_size: 64
    max_steps: 16
    outlier_penalty: 4            # keeps replies like those that the reward model knows
    rehearsal_rows: 8
    logging_steps: 1
  - command: evaluate             # samples for new prompts, beside those of the SFT model
    data: harmless-data/test.jsonl
    temperature: 1
    reward_model: stage reward
