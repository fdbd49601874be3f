/** The defaults of a case that reports need too, because a result does not record which options the user set. */
export const caseDefaults = {
  writes: { clients: 64, valueBytes: 100 },
  stressClients: { count: 2, intervalMs: 20 },
  simulatedMs: { linkDelay: 0.1, storeDelay: 0.2 },
} as const;
