// The API's types and routes. `node tools/docs.ts` generates this file from the OpenAPI document.

export type KafkaCluster = { readonly cluster_id: string };
export type Error = { readonly error_code: number; readonly message: string };
export type SessionCluster = { readonly name: string; readonly cluster_id: string | null; readonly logins: ReadonlyArray<"none" | "password" | "token" | "certificate" | "openid">; readonly is_signed_in: boolean; readonly can_sign_out: boolean; readonly principal: string | null; readonly is_read_only: boolean; readonly has_schema_registry: boolean; readonly has_connect: boolean; readonly is_reachable: boolean; readonly problem: string | null; readonly is_gofka: boolean; readonly notice: string | null };
export type Session = { readonly clusters: ReadonlyArray<SessionCluster> };
export type SignInRequest = { readonly cluster: string; readonly username?: string | undefined; readonly password?: string | undefined; readonly token?: string | undefined };
export type ListMetadata = { readonly self: string; readonly next: string | null; readonly total_size?: number | undefined };
export type NodeDirectory = { readonly path: string; readonly error: string | null; readonly is_cordoned: boolean; readonly size_bytes: number | null; readonly volume_bytes: number | null; readonly free_bytes: number | null; readonly largest_replicas: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly size_bytes: number }> };
export type NodeSummary = { readonly node_id: number; readonly address: string | null; readonly rack: string | null; readonly is_fenced: boolean; readonly is_controller: boolean | null; readonly leader_count: number; readonly replica_count: number; readonly out_of_sync_count: number; readonly electable_count: number; readonly size_bytes: number | null; readonly directories: ReadonlyArray<NodeDirectory> | null };
export type NodeSummaryList = { readonly kind: "NodeSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<NodeSummary> };
export type ElectLeadersRequest = { readonly topic_names?: ReadonlyArray<string> | undefined };
export type LeaderElection = { readonly elected_count: number; readonly failures: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly message: string }> };
export type KafkaQuorumMember = { readonly node_id: number; readonly directory_id: string | null; readonly role: "leader" | "voter" | "observer"; readonly addresses: ReadonlyArray<string>; readonly is_following: boolean; readonly lag: number; readonly last_fetch_timestamp: number | null; readonly last_caught_up_timestamp: number | null };
export type KafkaQuorum = { readonly kind: "KafkaQuorum"; readonly leader_id: number | null; readonly leader_epoch: number; readonly high_watermark: number; readonly members: ReadonlyArray<KafkaQuorumMember> };
export type KafkaFeature = { readonly name: string; readonly level: number; readonly min_level: number; readonly max_level: number };
export type KafkaFeatureList = { readonly kind: "KafkaFeatureList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaFeature> };
export type KafkaPartitionMove = { readonly topic_name: string; readonly partition_id: number; readonly old_replicas: ReadonlyArray<number>; readonly replicas: ReadonlyArray<number>; readonly copied_bytes: number | null; readonly total_bytes: number | null };
export type KafkaPartitionMoveList = { readonly kind: "KafkaPartitionMoveList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaPartitionMove>; readonly partition_count: number; readonly copied_bytes: number | null; readonly total_bytes: number | null };
export type PlanReassignmentsRequest = { readonly topic_names: ReadonlyArray<string>; readonly node_ids?: ReadonlyArray<number> | undefined; readonly replication_factor?: number | undefined };
export type KafkaReassignmentPlan = { readonly kind: "KafkaReassignmentPlan"; readonly data: ReadonlyArray<KafkaPartitionMove>; readonly total_bytes: number | null };
export type StartReassignmentsRequest = { readonly data: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly replicas: ReadonlyArray<number> }> };
export type ChangedReassignments = { readonly partition_count: number };
export type CancelReassignmentsRequest = { readonly data?: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number }> | undefined };
export type KafkaTransactionSummary = { readonly transactional_id: string; readonly state: string; readonly producer_id: number; readonly coordinator_id: number; readonly start_timestamp: number | null };
export type KafkaTransactionList = { readonly kind: "KafkaTransactionList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaTransactionSummary>; readonly transaction_count: number; readonly open_count: number; readonly oldest_open: KafkaTransactionSummary | null; readonly unavailable_coordinators: ReadonlyArray<{ readonly node_id: number; readonly message: string }> };
export type KafkaTransaction = { readonly kind: "KafkaTransaction"; readonly transactional_id: string; readonly state: string; readonly producer_id: number; readonly coordinator_id: number; readonly start_timestamp: number | null; readonly producer_epoch: number; readonly timeout_ms: number; readonly partitions: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number }> };
export type KafkaHangingTransaction = { readonly topic_name: string; readonly partition_id: number; readonly producer_id: number; readonly start_offset: number; readonly last_timestamp: number; readonly transactional_id: string | null };
export type KafkaHangingTransactionList = { readonly kind: "KafkaHangingTransactionList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaHangingTransaction>; readonly checked_partition_count: number; readonly skipped_partition_count: number; readonly skipped_errors: ReadonlyArray<string> };
export type AbortTransactionRequest = { readonly topic_name: string; readonly partition_id: number; readonly producer_id: number; readonly start_offset: number };
export type KafkaConnectorTask = { readonly task_id: number; readonly state: string; readonly worker_id: string | null; readonly trace: string | null };
export type KafkaConnector = { readonly kind: "KafkaConnector"; readonly connector_name: string; readonly type: string | null; readonly class_name: string | null; readonly state: string; readonly worker_id: string | null; readonly trace: string | null; readonly has_failed: boolean; readonly tasks: ReadonlyArray<KafkaConnectorTask> };
export type KafkaConnectorList = { readonly kind: "KafkaConnectorList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaConnector>; readonly connector_count: number; readonly running_count: number; readonly failed_count: number };
export type RestartConnectorRequest = { readonly connector_name: string; readonly only_failed?: boolean | undefined };
export type ScramMechanism = "SCRAM-SHA-256" | "SCRAM-SHA-512";
export type KafkaUser = { readonly kind: "KafkaUser"; readonly user_name: string; readonly credentials: ReadonlyArray<{ readonly mechanism: ScramMechanism; readonly iterations: number }> };
export type KafkaUserList = { readonly kind: "KafkaUserList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaUser> };
export type CreateUserRequest = { readonly user_name: string; readonly password: string; readonly mechanism?: ScramMechanism | undefined; readonly iterations?: number | undefined };
export type ChangePasswordRequest = { readonly password: string };
export type QuotaEntity = { readonly user?: string | null | undefined; readonly client_id?: string | null | undefined; readonly ip?: string | null | undefined };
export type QuotaLimits = { readonly producer_byte_rate?: number | undefined; readonly consumer_byte_rate?: number | undefined; readonly request_percentage?: number | undefined; readonly controller_mutation_rate?: number | undefined; readonly connection_creation_rate?: number | undefined };
export type KafkaQuota = { readonly kind: "KafkaQuota"; readonly entity: QuotaEntity; readonly limits: QuotaLimits };
export type KafkaQuotaList = { readonly kind: "KafkaQuotaList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaQuota> };
export type AlterQuotaRequest = { readonly entity: QuotaEntity; readonly limits: { readonly producer_byte_rate?: number | null | undefined; readonly consumer_byte_rate?: number | null | undefined; readonly request_percentage?: number | null | undefined; readonly controller_mutation_rate?: number | null | undefined; readonly connection_creation_rate?: number | null | undefined } };

export type Operations = {
  getKafkaCluster: { parameters: { readonly cluster_id: string }; body: undefined; response: KafkaCluster };
  getSession: { parameters: Record<never, never>; body: undefined; response: Session };
  signIn: { parameters: Record<never, never>; body: SignInRequest; response: Session };
  signOut: { parameters: { readonly cluster?: string | undefined }; body: undefined; response: Session };
  listNodeSummaries: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "node_id" | "-node_id" | "rack" | "-rack" | "leader_count" | "-leader_count" | "replica_count" | "-replica_count" | "size_bytes" | "-size_bytes" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: NodeSummaryList };
  getNodeSummary: { parameters: { readonly cluster_id: string; readonly node_id: number }; body: undefined; response: NodeSummary };
  electPreferredLeaders: { parameters: { readonly cluster_id: string }; body: ElectLeadersRequest; response: LeaderElection };
  getQuorum: { parameters: { readonly cluster_id: string }; body: undefined; response: KafkaQuorum };
  listFeatures: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "name" | "-name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaFeatureList };
  listPartitionMoves: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "partition" | "-partition" | "total_bytes" | "-total_bytes" | "progress" | "-progress" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaPartitionMoveList };
  startReassignments: { parameters: { readonly cluster_id: string }; body: StartReassignmentsRequest; response: ChangedReassignments };
  planReassignments: { parameters: { readonly cluster_id: string }; body: PlanReassignmentsRequest; response: KafkaReassignmentPlan };
  cancelReassignments: { parameters: { readonly cluster_id: string }; body: CancelReassignmentsRequest; response: ChangedReassignments };
  listTransactions: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "transactional_id" | "-transactional_id" | "state" | "-state" | "producer_id" | "-producer_id" | "start_timestamp" | "-start_timestamp" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined; readonly state?: "Empty" | "Ongoing" | "PrepareCommit" | "PrepareAbort" | "CompleteCommit" | "CompleteAbort" | "PrepareEpochFence" | "Dead" | undefined }; body: undefined; response: KafkaTransactionList };
  getTransaction: { parameters: { readonly cluster_id: string; readonly transactional_id: string }; body: undefined; response: KafkaTransaction };
  listHangingTransactions: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "last_timestamp" | "-last_timestamp" | "topic_name" | "-topic_name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined; readonly topic_name?: string | undefined; readonly older_than_ms?: number | undefined }; body: undefined; response: KafkaHangingTransactionList };
  abortTransaction: { parameters: { readonly cluster_id: string }; body: AbortTransactionRequest; response: undefined };
  listConnectors: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "connector_name" | "-connector_name" | "state" | "-state" | "type" | "-type" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaConnectorList };
  restartConnector: { parameters: { readonly cluster_id: string }; body: RestartConnectorRequest; response: undefined };
  listUsers: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "user_name" | "-user_name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaUserList };
  createUser: { parameters: { readonly cluster_id: string }; body: CreateUserRequest; response: KafkaUser };
  changeUserPassword: { parameters: { readonly cluster_id: string; readonly user_name: string }; body: ChangePasswordRequest; response: undefined };
  deleteUser: { parameters: { readonly cluster_id: string; readonly user_name: string }; body: undefined; response: undefined };
  listQuotas: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "entity" | "-entity" | "producer_byte_rate" | "-producer_byte_rate" | "consumer_byte_rate" | "-consumer_byte_rate" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaQuotaList };
  alterQuota: { parameters: { readonly cluster_id: string }; body: AlterQuotaRequest; response: undefined };
};

export const operations = {
  getKafkaCluster: ["GET", "/v3/clusters/{cluster_id}"],
  getSession: ["GET", "/v3/session"],
  signIn: ["POST", "/v3/session"],
  signOut: ["DELETE", "/v3/session"],
  listNodeSummaries: ["GET", "/v3/clusters/{cluster_id}/node-summaries"],
  getNodeSummary: ["GET", "/v3/clusters/{cluster_id}/node-summaries/{node_id}"],
  electPreferredLeaders: ["POST", "/v3/clusters/{cluster_id}/leaders:elect"],
  getQuorum: ["GET", "/v3/clusters/{cluster_id}/quorum"],
  listFeatures: ["GET", "/v3/clusters/{cluster_id}/features"],
  listPartitionMoves: ["GET", "/v3/clusters/{cluster_id}/reassignments"],
  startReassignments: ["POST", "/v3/clusters/{cluster_id}/reassignments"],
  planReassignments: ["POST", "/v3/clusters/{cluster_id}/reassignments:plan"],
  cancelReassignments: ["POST", "/v3/clusters/{cluster_id}/reassignments:cancel"],
  listTransactions: ["GET", "/v3/clusters/{cluster_id}/transactions"],
  getTransaction: ["GET", "/v3/clusters/{cluster_id}/transactions/{transactional_id}"],
  listHangingTransactions: ["GET", "/v3/clusters/{cluster_id}/hanging-transactions"],
  abortTransaction: ["POST", "/v3/clusters/{cluster_id}/transactions:abort"],
  listConnectors: ["GET", "/v3/clusters/{cluster_id}/connectors"],
  restartConnector: ["POST", "/v3/clusters/{cluster_id}/connectors:restart"],
  listUsers: ["GET", "/v3/clusters/{cluster_id}/users"],
  createUser: ["POST", "/v3/clusters/{cluster_id}/users"],
  changeUserPassword: ["PUT", "/v3/clusters/{cluster_id}/users/{user_name}/password"],
  deleteUser: ["DELETE", "/v3/clusters/{cluster_id}/users/{user_name}"],
  listQuotas: ["GET", "/v3/clusters/{cluster_id}/quotas"],
  alterQuota: ["POST", "/v3/clusters/{cluster_id}/quotas:alter"],
} as const;
