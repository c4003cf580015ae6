# GRPO with rules as rewards: the final number must be right, and the reasoning must stand in its tags.
# The method of DeepSeek-R1-Zero (arXiv 2501.12948). Its data are not public, and its model has 671B parameters.
# A 7B base model and GSM8K take their place, with the learning rate and KL weight of DeepSeekMath (arXiv 2402.03300).
out: runs/arithmetic-paper
model: Qwen/Qwen2.5-7B
devices: 8                        # H100
sharding: zero3
prompt_field: question
system_prompt: Think first, between <think> and </think>. Then give the result between <answer> and </answer>.
max_length: 512
max_completion_length: 1024
reward: [numeric_match, format_tags]
stages:
  - command: grpo
    data: openai/gsm8k:main/train
    num_generations: 64           # answers to one question, which are compared with each other
    per_device_train_batch_size: 1024
    num_train_epochs: 1
    learning_rate: 1e-6
    beta: 0.04
  - command: evaluate             # beside the model before training
    data: openai/gsm8k:main/test
