// The API's types and routes. `node tools/docs.ts` generates this file from the OpenAPI document.

export type KafkaCluster = { readonly cluster_id: string };
export type Error = { readonly error_code: number; readonly message: string };
export type SessionCluster = { readonly name: string; readonly cluster_id: string | null; readonly logins: ReadonlyArray<"none" | "password" | "token" | "certificate" | "openid">; readonly is_signed_in: boolean; readonly can_sign_out: boolean; readonly principal: string | null; readonly is_read_only: boolean; readonly has_schema_registry: boolean; readonly has_connect: boolean; readonly is_reachable: boolean; readonly problem: string | null; readonly is_gofka: boolean; readonly notice: string | null };
export type Session = { readonly clusters: ReadonlyArray<SessionCluster> };
export type SignInRequest = { readonly cluster: string; readonly username?: string | undefined; readonly password?: string | undefined; readonly token?: string | undefined };

export type Operations = {
  getKafkaCluster: { parameters: { readonly cluster_id: string }; body: undefined; response: KafkaCluster };
  getSession: { parameters: Record<never, never>; body: undefined; response: Session };
  signIn: { parameters: Record<never, never>; body: SignInRequest; response: Session };
  signOut: { parameters: { readonly cluster?: string | undefined }; body: undefined; response: Session };
};

export const operations = {
  getKafkaCluster: ["GET", "/v3/clusters/{cluster_id}"],
  getSession: ["GET", "/v3/session"],
  signIn: ["POST", "/v3/session"],
  signOut: ["DELETE", "/v3/session"],
} as const;
