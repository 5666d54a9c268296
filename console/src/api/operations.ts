// The API's types and routes. `node tools/docs.ts` generates this file from the OpenAPI document.

export type KafkaCluster = { readonly cluster_id: string };
export type Error = { readonly error_code: number; readonly message: string };

export type Operations = {
  getKafkaCluster: { parameters: { readonly cluster_id: string }; body: undefined; response: KafkaCluster };
};

export const operations = {
  getKafkaCluster: ["GET", "/v3/clusters/{cluster_id}"],
} as const;
