# A model learns to continue Chinese comments on phones with praise. After transformers_tasks.
# hone recipe writes the rows into chinese-data. Data: DiaASQ, by Li et al., arXiv 2211.05705 (MIT).
out: runs/chinese
result: [ppo, sft]                # runs/chinese/model is PPO's model if that is better, otherwise that of SFT
model: ibm-granite/granite-4.0-350m
max_completion_length: 24
save_steps: 0.2
stages:
  - command: reward-bins          # a classifier for the labels positive and negative
    name: sentiment
    model: sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2
    data: chinese-data/comments.jsonl
    columns: {completion: text, label: label}
    eval_split: 0.1
    head_fit: first               # fit the head, and then refine the upper layers
    num_layers_unfrozen: 6
    learning_rate: 6e-5
    per_device_train_batch_size: 16
    num_train_epochs: 2
    warmup_ratio: 0.05
  - command: sft                  # positive and negative comments alike, because this model writes poor Chinese
    chat_template: none
    data: chinese-data/texts.jsonl
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 3e-4
    per_device_train_batch_size: 16
    num_train_epochs: 2
    warmup_ratio: 0.05
    verdict: false
  - command: ppo
    chat_template: none           # the model continues the comment
    temperature: 1
    reward_model: stage sentiment
    reward_label: positive        # the reward is the log-odds of this label
    data: chinese-data/prompts.jsonl
    eval_split: 0.05
    eval_strategy: "no"
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 2e-4
    critic: shared                # a value head on the policy, instead of a second model
    critic_learning_rate: 3e-4
    center_rewards: true          # compares the continuations of one prompt
    num_generations: 4
    num_iterations: 1             # each step has new continuations
    lam: 1
    kl_coef: 0.4                  # at 0.1, the model continues every comment with the same few words
    per_device_train_batch_size: 32
    max_steps: 20
    logging_steps: 1
  - command: evaluate             # samples for new prompts, beside those of the SFT model
    chat_template: none
    temperature: 1
    reward_model: stage sentiment
    reward_label: positive
    data: chinese-data/test.jsonl
