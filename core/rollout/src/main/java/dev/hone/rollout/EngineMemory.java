package dev.hone.rollout;

import module java.base;

/**
 * What an engine keeps of finished requests to compute later ones faster.
 *
 * @param drafter empty if the engine proposes no tokens
 */
record EngineMemory(ParkedSequences parked, Optional<Drafter> drafter) {}
