# GRPO with a rule as reward: the last number of the answer must be right. No reward model is needed.
# After DeepSeek-R1-Zero. GRPO needs some right answers to learn from, and SmolLM2-135M rarely solves word problems.
# So this size trains an adapter on sums and differences, which hone recipe writes into arithmetic-data.
out: runs/arithmetic
model: HuggingFaceTB/SmolLM2-135M # a base model, as in the original
chat_template: none
max_completion_length: 4
temperature: 1
reward: numeric_match(last_number=true)
logging_steps: 1
stages:
  - command: grpo
    data: arithmetic-data/train.jsonl
    train_mode: lora
    num_generations: 8            # answers to one question, which are compared with each other
    per_device_train_batch_size: 32
    max_steps: 24
    learning_rate: 5e-4
  - command: evaluate             # beside the model before training
    data: arithmetic-data/test.jsonl
