# axolotl's keys in Hone's words; the class Dialect describes the form. `same`: the name and meaning are the same.
# `_marks` are keys that only its files have; `_defaults` are axolotl's own, which a converted file names.

_name: axolotl
_marks: [base_model]
_defaults:
  all: {num_epochs: 1, micro_batch_size: 1, lr_scheduler: cosine, sequence_len: 512, output_dir: ./model-out}

# -------- command --------

rl:
  dpo: {command: dpo}
  ipo: {command: dpo, loss_type: ipo}
  kto: {command: kto}
  orpo: {command: orpo}
  simpo: {command: simpo}
  grpo: {command: grpo}
  gdpo: "Hone has no GDPO. `rl: grpo` is the closest method."
  ebft: "Hone has no EBFT."
reward_model: {false: {}, true: {command: reward}}
process_reward_model: {false: {}, true: {command: prm}}

# -------- model and adapter --------

base_model: {else: {model: "{}"}}
revision_of_model: {else: {model: "{base_model}@{}"}}
adapter: {lora: {train_mode: lora}, qlora: {train_mode: qlora, quantisation: nf4}, else: "Hone has adapters of the forms lora and qlora, and learned prompts (train_mode)."}
load_in_4bit: {false: {}, true: {train_mode: qlora, quantisation: nf4}}
load_in_8bit: {false: {}, true: {train_mode: qlora, quantisation: int8}}
lora_model_dir: {else: {adapter: "{}"}}
lora_r lora_alpha lora_target_modules lora_modules_to_save: same
lora_dropout: same
lora_target_linear: {false: {}, true: {lora_target_modules: all-linear}}
peft_layers_to_transform: {else: {lora_layers_to_transform: "{}"}}
peft_use_dora: {else: {use_dora: "{}"}}
peft_use_rslora: {else: {use_rslora: "{}"}}
peft_init_lora_weights: {else: {init_lora_weights: "{}"}}
lora_target_parameters: {else: "Name modules in lora_target_modules."}
unfrozen_parameters: {else: "num_layers_unfrozen trains the highest layers; single parameters cannot be chosen."}
bf16 bfloat16: {auto: {}, full: {dtype: bf16}, true: {dtype: bf16}, false: {}}
fp16 float16: {false: {}, auto: {}, true: {dtype: fp16}}
torch_dtype: {bfloat16: {dtype: bf16}, float16: {dtype: fp16}, float32: {dtype: fp32}}

# -------- data --------

datasets pretraining_dataset:
  rows:
    data:
      - "{data_files}"
      - "{path}<:<{name!default}/>{split!train}>"
      - "{}"
    messages_field: "{field_messages}"
    dataset_text_field: "{field}"
    columns: "chosen={field_chosen},rejected={field_rejected}<,prompt={field_prompt}>"
  else: {data: "{}"}
datasets.ds_type datasets.shards datasets.trust_remote_code datasets.message_property_mappings datasets.roles datasets.message_field_role datasets.message_field_content datasets.roles_to_train datasets.train_on_eos datasets.preprocess_shards datasets.skip test_datasets.ds_type test_datasets.type pretraining_dataset.type pretraining_dataset.text_column pretraining_dataset.trust_remote_code pretraining_dataset.skip: {else: {}}
datasets.type:
  pairs: "Hone detects the columns. If it picks the wrong ones, set prompt_field and completion_field, or columns."
  else: {}
datasets.chat_template: {else: "Set chat_template for the whole run."}
datasets.step_separator: {else: {step_separator: "{}"}}
datasets.max_completion_length datasets.train_on_last_step_only: {else: {}}
test_datasets: {rows: {eval_data: ["{data_files}", "{path}:<{name!default}/>{split|'test'}"], load_best_model_at_end: false}}
val_set_size: {0: {}, 0.0: {}, else: {eval_split: "{}", load_best_model_at_end: false}}
sequence_len: {else: {max_length: "{}"}}
excess_length_strategy: {truncate: {}, drop: "Long rows are truncated; long pairs can be skipped with skip_long_rows."}
sample_packing: {else: {packing: "{}"}}
chat_template: {tokenizer_default: {}, chatml: {chat_template: chatml}, alpaca: {chat_template: alpaca}, jinja: {}, note: "The chat template is the model's own. For another one set chat_template to a .jinja file."}
chat_template_jinja: {else: {chat_template: "{}"}}
default_system_message: {else: {system_prompt: "{}"}}
train_on_inputs: {false: {}, true: {assistant_only_loss: false}}
special_tokens.pad_token special_tokens.unk_token special_tokens.bos_token: {else: {}}
special_tokens.eos_token eot_tokens: {note: "A reply ends with the token that the chat template writes."}
tokens added_tokens_overrides: {else: "Add the tokens first with `hone new --like MODEL --keep_weights --add_tokens …`, then train the new model."}
group_by_length shuffle_merged_datasets skip_prepare_dataset dataset_exact_deduplication push_dataset_to_hub dataset_processes: {else: {}}

# -------- steps --------

micro_batch_size: {else: {per_device_train_batch_size: "{}"}}
batch_size eval_batch_size: {else: {}}
gradient_accumulation_steps learning_rate warmup_ratio warmup_steps max_steps weight_decay max_grad_norm seed adam_beta1 adam_beta2 adam_epsilon neftune_noise_alpha: same
adam_eps: {else: {adam_epsilon: "{}"}}
num_epochs: {else: {num_train_epochs: "{}"}}
optimizer: {else: {optim: "{}"}}
lr_scheduler: {else: {lr_scheduler_type: "{}"}}
num_labels: {1: {}, 2: {}}
cosine_min_lr_ratio: {else: {lr_scheduler_type: cosine_with_min_lr, lr_scheduler_kwargs: "min_lr_rate={}"}}
gradient_checkpointing: {true: {gradient_checkpointing: on}, false: {gradient_checkpointing: off}, offload: {gradient_checkpointing: on, activation_offloading: true}, offload_disk: {gradient_checkpointing: on, activation_offloading: true}}
activation_offloading: {false: {}, else: {activation_offloading: true}}
lisa_n_layers: {else: {lisa_activated_layers: "{}"}}
lisa_step_interval: {else: {lisa_interval_steps: "{}"}}
lisa_layers_attribute: {else: {}}
fsdp fsdp_config: {pairs: {sharding: zero3}, else: {sharding: zero3}}
deepspeed: {note: "`hone launch --devices N` needs no DeepSpeed file. If the run does not fit on one device, set sharding: zero1, zero2 or zero3."}
context_parallel_size sequence_parallel_degree: {else: {context_parallel_size: "{}"}}
tensor_parallel_size: {1: {}, note: "Hone splits a model over devices with sharding: zero3."}

# -------- preferences and rewards --------

rl_beta: {else: {beta: "{}"}}
orpo_alpha: {else: {beta: "{}"}}
dpo_label_smoothing: {else: {label_smoothing: "{}"}}
dpo_loss_type: {else: {loss_type: "{}"}}
dpo_loss_weights: {else: {loss_weights: "{}"}}
dpo_use_weighting: {else: {use_weighting: "{}"}}
simpo_gamma cpo_alpha center_rewards_coefficient: same
kto_desirable_weight: {else: {desirable_weight: "{}"}}
kto_undesirable_weight: {else: {undesirable_weight: "{}"}}
trl.beta: {else: {beta: "{}"}}
trl.max_completion_length: {else: {max_completion_length: "{}"}}
trl.num_generations: {else: {num_generations: "{}"}}
trl.reward_weights: {else: {reward_weights: "{}"}}
trl.temperature: {else: {temperature: "{}"}}
trl.reward_funcs: {else: "Python functions cannot run here: choose rewards by name (`reward`), or serve the function and name its address: reward: http(url=…)."}
trl.loss_type: {else: {loss_type: "{}"}}
trl.epsilon: {else: {epsilon: "{}"}}
trl.epsilon_high: {else: {epsilon_high: "{}"}}
trl.num_iterations: {else: {num_iterations: "{}"}}
trl.mask_truncated_completions: {else: {mask_truncated_completions: "{}"}}
trl.scale_rewards: {true: {scale_rewards: group}, false: {scale_rewards: none}, else: {scale_rewards: "{}"}}
trl.generation_kwargs: {else: "Write temperature, top_p, top_k and min_p as top-level keys."}
trl.chat_template_kwargs: {else: "Write chat_template_kwargs as a top-level key."}
trl.use_vllm trl.vllm_server_host trl.vllm_server_port trl.vllm_server_timeout trl.vllm_mode trl.log_completions: {else: {}}

# -------- run --------

output_dir: {else: {out: "{}"}}
logging_steps save_steps save_strategy save_total_limit eval_steps eval_strategy early_stopping_patience load_best_model_at_end: same
evaluation_strategy: {else: {eval_strategy: "{}"}}
saves_per_epoch: {0: {save_strategy: no}, 1: {save_strategy: epoch}, else: {save_steps: "= 1 / {} / {num_epochs|'1'}"}}
evals_per_epoch: {0: {eval_strategy: no}, 1: {eval_strategy: epoch}, else: {eval_strategy: steps, eval_steps: "= 1 / {} / {num_epochs|'1'}"}}
resume_from_checkpoint: {false: {}, else: {resume: true}}
auto_resume_from_checkpoints: {false: {}, true: {resume: true}}
hub_model_id: {later: "`hone push OUT/model {}` uploads the model after the run."}
use_tensorboard: {else: {tensorboard: "{}"}}
wandb_project: {else: {report_to: wandb, project: "{}"}}
use_wandb: {false: {}, true: {report_to: wandb}}
trackio_project_name: {else: {report_to: trackio, project: "{}"}}
wandb_name trackio_run_name: {else: {run_name: "{}"}}
wandb_entity wandb_watch wandb_log_model wandb_run_id trackio_space_id:
  false: {}
  note: "Hone sends only settings and metrics. The tracker's client reads its other options from environment variables."
use_swanlab swanlab_project swanlab_mode swanlab_log_completions swanlab_experiment_name swanlab_description swanlab_workspace swanlab_log_model swanlab_completion_log_interval swanlab_completion_max_buffer project_name:
  false: {}
  later: "The metrics were not sent to this tracker; report_to supports mlflow, wandb and trackio. The run's folder has metrics.jsonl, report.html and TensorBoard files."

# -------- what changes no result --------

tf32 attn_implementation flash_attention flash_attn_cross_entropy flash_attn_fuse_mlp flash_attn_rms_norm flash_optimum flex_attn_compile_kwargs sdp_attention xformers_attention plugins model_type tokenizer_type processor_type dataset_prepared_path gradient_checkpointing_kwargs eval_sample_packing pad_to_sequence_len strict trust_remote_code remove_unused_columns liger_rms_norm liger_rms_norm_gated liger_glu_activation liger_layer_norm liger_rope liger_fused_linear_cross_entropy liger_cross_entropy cut_cross_entropy lora_mlp_kernel lora_qkv_kernel lora_o_kernel fsdp_version dp_shard_size dp_replicate_size loss_watchdog_threshold loss_watchdog_patience torch_compile torch_compile_mode:
  else: {}
ddp_find_unused_parameters ddp ddp_timeout local_rank device_map save_safetensors save_only_model debug low_cpu_mem_usage tokenizer_use_fast tokenizer_legacy tokenizer_use_mistral_common resize_token_embeddings_to_32x max_packed_sequence_len torchdistx_path hf_use_auth_token eval_table_size accelerator_config use_kernels experts_implementation use_scattermoe use_sonicmoe quantize_moe_experts streaming_multipack_buffer_size experimental_skip_move_to_device gemma4_hybrid_attn_impl expert_parallel_size dsv4_fp4_grouped_mode lora_fan_in_fan_out sample_packing_eff_est total_num_tokens gptq gptq_groupsize gptq_model_v1 eval_max_new_tokens eval_causal_lm_metrics do_causal_lm_eval tiled_mlp fused_attn_kernel use_ray ray_num_workers vllm:
  else: {}

# -------- not in Hone --------

qat fp8 llama4_linearized_experts relora reinit_weights diffusion ebft:
  false: {}
  else: "Hone does not have this feature; the result will differ without it."
