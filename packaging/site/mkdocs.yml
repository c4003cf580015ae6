site_name: Hone
site_description: Fine-tuning of language models on the JVM
docs_dir: ../../docs
site_dir: target/site
hooks: [pages.py]
use_directory_urls: false
theme:
  name: material
  font: false
  features: [navigation.sections, navigation.top, search.highlight, content.code.copy]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: indigo}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: indigo}
markdown_extensions: [tables, fenced_code, toc: {permalink: true}, pymdownx.highlight, pymdownx.superfences]
plugins: [search]
validation:
  nav: {omitted_files: warn, not_found: warn}
  links: {not_found: warn, anchors: warn, unrecognized_links: warn}
nav:
  - Home: index.md
  - All pages: contents.md
  - Start:
      - Install: install.md
      - Should you train?: guide-start.md
      - Glossary: glossary.md
      - Java: java.md
      - Spring Boot: spring.md
      - Teach facts or a format: guide-facts.md
      - Classify texts: classifiers.md
      - Learn from preferences: guide-preferences.md
      - RLHF with one command: rlhf.md
      - Learn from a reward: guide-rewards.md
      - Ship the result: guide-shipping.md
      - Recipes: recipes.md
      - Choose a method: choosing.md
      - Data: data.md
      - Data files: data-files.md
      - Chat templates: chat-templates.md
      - Reasoning and tool calls: replies.md
  - Train:
      - A run: training.md
      - The verdict: verdict.md
      - Preferences and reward models: preferences.md
      - Reinforcement learning: reinforcement-learning.md
      - Rewards: rewards.md
      - Tools and environments: agents.md
      - Distillation: distillation.md
      - Adapters: adapters.md
      - Models that see: vision.md
      - Memory: memory.md
      - Optimizers and schedules: optimizers.md
      - Checkpoints: checkpoints.md
      - Model folders: model-folders.md
      - Pipelines: pipeline.md
      - Compare settings: sweep.md
      - Several devices: cluster.md
      - GPUs: gpu.md
      - Spark: spark.md
  - Use:
      - Models: models.md
      - Published scorers: scorers.md
      - Hub: hub.md
      - GGUF, llama.cpp, Ollama: gguf.md
      - ONNX, Java 17: onnx.md
      - Generate and chat: generate.md
      - HTTP server: serve.md
      - Runs in the browser: board.md
      - Annotating answers: annotate.md
      - Thumbs, stars and votes: feedback.md
      - Do users prefer the new model?: ratings.md
      - Evaluation: evaluation.md
  - From other tools:
      - OpenAI's fine-tuning service: from-openai.md
      - TRL: from-trl.md
      - LLaMA-Factory: from-llama-factory.md
      - axolotl: from-axolotl.md
      - OpenRLHF: from-openrlhf.md
      - Other systems: from-others.md
  - 中文:
      - 快速上手: zh-CN/first-steps.md
  - Reference:
      - Settings of training: settings.md
      - Settings of evaluate: settings-evaluate.md
      - Settings of benchmark: settings-benchmark.md
      - Settings of serve: settings-serve.md
      - Routes: routes.md
      - Objectives: objectives/README.md
      - Troubleshooting: troubleshooting.md
      - Results: results.md
      - Performance: performance.md
      - Kernels: kernels.md
      - Architecture: architecture.md
      - Contributing: contributing.md
      - Java API: api/index.html
not_in_nav: |
  /objectives/*.md
  /source/**
