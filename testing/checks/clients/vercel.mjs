// Calls a server with Vercel's AI SDK. Its telemetry is off by default. The model can have random weights.
// npm install ai @ai-sdk/openai zod; node vercel.mjs http://127.0.0.1:8000/v1 MODEL
import assert from "node:assert";
import { createOpenAI } from "@ai-sdk/openai";
import { generateText, Output, stepCountIs, streamText, tool } from "ai";
import { z } from "zod";

const model = createOpenAI({ baseURL: process.argv[2], apiKey: "none" })(process.argv[3]);

const first = await generateText({ model, prompt: "Hi", maxOutputTokens: 8 });
const messages = [{ role: "user", content: "Hi" }, ...first.response.messages, { role: "user", content: "More" }];
assert.equal(await streamText({ model, messages, maxOutputTokens: 8 }).finishReason, "length");

const weather = tool({ inputSchema: z.object({ city: z.enum(["Oslo", "Rome"]) }), execute: () => "rain" });
const steps = await streamText({
  model,
  prompt: "Hi",
  tools: { weather },
  toolChoice: "required",
  stopWhen: stepCountIs(2),
}).steps;
assert.deepEqual(
  steps.map((step) => step.toolResults[0].output),
  ["rain", "rain"],
);

const schema = z.object({
  id: z.uuid(),
  mail: z.email().max(20),
  time: z.iso.datetime(),
  span: z.iso.duration(),
  address: z.ipv6(),
  count: z.int().multipleOf(5),
  pair: z.tuple([z.boolean(), z.literal(1)]),
  marks: z.record(z.enum(["a", "b"]), z.boolean()),
});
console.log((await generateText({ model, prompt: "Hi", output: Output.object({ schema }) })).output);
console.log("all calls work");
