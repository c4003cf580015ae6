# GRPO with a rule as reward: the final number must equal that of the solution. No reward model is needed.
# After DeepSeek-R1-Zero. This size trains an adapter on SmolLM2-135M, which rarely solves these problems.
# A second, graded reward therefore tells the wrong answers of a group apart.
out: runs/arithmetic
model: HuggingFaceTB/SmolLM2-135M-Instruct
prompt_field: question
max_completion_length: 96
stages:
  - command: grpo
    data: openai/gsm8k:main/train
    reward: [numeric_match, "text_metric(metric=rouge_l):0.5"]
    train_mode: lora
    num_generations: 8            # answers to one question, which are compared with each other
    per_device_train_batch_size: 16
    max_steps: 24
    learning_rate: 3e-4
  - command: evaluate             # beside the model before training
    data: openai/gsm8k:main/test(size=96)
    reward: [numeric_match, "text_metric(metric=rouge_l):0.5"]
