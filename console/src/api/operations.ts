// The API's types and routes. `node tools/docs.ts` generates this file from the OpenAPI document.

export type KafkaCluster = { readonly cluster_id: string };
export type Error = { readonly error_code: number; readonly message: string };
export type SessionCluster = { readonly name: string; readonly cluster_id: string | null; readonly logins: ReadonlyArray<"none" | "password" | "token" | "certificate" | "openid">; readonly is_signed_in: boolean; readonly can_sign_out: boolean; readonly principal: string | null; readonly is_read_only: boolean; readonly has_schema_registry: boolean; readonly has_connect: boolean; readonly is_reachable: boolean; readonly problem: string | null; readonly is_gofka: boolean; readonly notice: string | null };
export type Session = { readonly clusters: ReadonlyArray<SessionCluster> };
export type SignInRequest = { readonly cluster: string; readonly username?: string | undefined; readonly password?: string | undefined; readonly token?: string | undefined };
export type ListMetadata = { readonly self: string; readonly next: string | null; readonly total_size?: number | undefined };
export type TopicSummary = { readonly topic_name: string; readonly is_internal: boolean; readonly replication_factor: number; readonly partitions_count: number; readonly under_replicated_count: number; readonly offline_count: number; readonly records: number | null; readonly bytes: number | null; readonly groups_count: number | null };
export type TopicTotals = { readonly topics_count: number; readonly internal_count: number; readonly partitions_count: number; readonly under_replicated_count: number; readonly offline_count: number; readonly records: number | null; readonly bytes: number | null };
export type ListNotice = { readonly about: "topics" | "groups" | "offsets" | "sizes" | "lags" | "producers" | "users" | "transactions"; readonly reason: "denied" | "unavailable" | "loading"; readonly message: string };
export type TopicSummaryList = { readonly kind: "TopicSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<TopicSummary>; readonly totals: TopicTotals; readonly as_of_ms: number; readonly notices: ReadonlyArray<ListNotice> };
export type TopicDetails = { readonly kind: "TopicDetails"; readonly topic_id: string | null; readonly topic_name: string; readonly is_internal: boolean; readonly replication_factor: number; readonly partitions_count: number; readonly under_replicated_count: number; readonly offline_count: number; readonly records: number | null; readonly bytes: number | null; readonly groups_count: number | null; readonly notices: ReadonlyArray<ListNotice> };
export type PartitionSummary = { readonly partition_id: number; readonly leader_id: number | null; readonly replicas: ReadonlyArray<number>; readonly in_sync_replicas: ReadonlyArray<number>; readonly start_offset: number | null; readonly end_offset: number | null; readonly records: number | null; readonly bytes: number | null };
export type PartitionSummaryList = { readonly kind: "PartitionSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<PartitionSummary>; readonly notices: ReadonlyArray<ListNotice> };
export type TopicProducer = { readonly producer_id: number; readonly producer_epoch: number; readonly transactional_id: string | null; readonly last_timestamp_ms: number | null; readonly partitions: ReadonlyArray<number>; readonly open_partitions: ReadonlyArray<number> };
export type TopicProducerList = { readonly kind: "TopicProducerList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<TopicProducer>; readonly open_transactions_count: number; readonly notices: ReadonlyArray<ListNotice> };
export type PreviewDeleteRecordsRequest = { readonly before: "earliest" | "latest" | { readonly offset: number } | { readonly timestamp_ms: number }; readonly partitions?: ReadonlyArray<number> | undefined };
export type PlannedDeletion = { readonly partition_id: number; readonly offset: number; readonly records: number; readonly adjusted: "before_start" | "after_end" | "no_later_record" | null };
export type DeletionPreview = { readonly kind: "DeletionPreview"; readonly data: ReadonlyArray<PlannedDeletion> };
export type DeleteRecordsRequest = { readonly offsets: ReadonlyArray<{ readonly partition_id: number; readonly offset: number }> };
export type GroupSummary = { readonly consumer_group_id: string; readonly type: string; readonly protocol_type: string; readonly state: string; readonly members_count: number | null; readonly topics_count: number | null; readonly topic_names: ReadonlyArray<string>; readonly lag: number | null };
export type GroupTotals = { readonly groups_count: number; readonly stable_count: number; readonly rebalancing_count: number; readonly empty_count: number; readonly lagging_count: number | null; readonly lag: number | null; readonly furthest_behind: GroupSummary | null };
export type GroupSummaryList = { readonly kind: "GroupSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<GroupSummary>; readonly totals: GroupTotals; readonly as_of_ms: number; readonly notices: ReadonlyArray<ListNotice> };
export type GroupMember = { readonly consumer_id: string; readonly instance_id: string | null; readonly client_id: string; readonly host: string; readonly assignment: ReadonlyArray<{ readonly topic_name: string; readonly partitions: ReadonlyArray<number> }>; readonly lag: number | null };
export type GroupDetails = { readonly kind: "GroupDetails"; readonly consumer_group_id: string; readonly type: string; readonly protocol_type: string; readonly state: string; readonly partition_assignor: string; readonly coordinator_id: number; readonly partitions_count: number; readonly unavailable_count: number; readonly lag: number | null; readonly topics: ReadonlyArray<{ readonly topic_name: string; readonly lag: number | null }>; readonly members: ReadonlyArray<GroupMember> };
export type GroupOffset = { readonly topic_name: string; readonly partition_id: number; readonly offset: number | null; readonly end_offset: number | null; readonly lag: number | null; readonly consumer_id: string | null; readonly client_id: string | null };
export type GroupOffsetList = { readonly kind: "GroupOffsetList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<GroupOffset> };
export type PreviewOffsetResetRequest = { readonly to: "earliest" | "latest" | { readonly offset: number } | { readonly timestamp_ms: number } | { readonly shift: number }; readonly topics?: ReadonlyArray<{ readonly topic_name: string; readonly partitions?: ReadonlyArray<number> | undefined }> | undefined };
export type PlannedReset = { readonly topic_name: string; readonly partition_id: number; readonly current_offset: number | null; readonly offset: number; readonly lag: number; readonly change: number | null; readonly adjusted: "before_start" | "after_end" | "no_later_record" | null };
export type ResetPreview = { readonly kind: "ResetPreview"; readonly data: ReadonlyArray<PlannedReset> };
export type ResetOffsetsRequest = { readonly offsets: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly offset: number }> };
export type DeleteOffsetsRequest = { readonly topic_names: ReadonlyArray<string> };
export type SearchResult = { readonly type: "topic" | "group" | "node" | "user" | "transaction"; readonly name: string; readonly detail: string };
export type SearchResultList = { readonly kind: "SearchResultList"; readonly data: ReadonlyArray<SearchResult>; readonly total_size: number; readonly notices: ReadonlyArray<ListNotice> };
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
  listTopicSummaries: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partitions_count" | "-partitions_count" | "replication_factor" | "-replication_factor" | "under_replicated_count" | "-under_replicated_count" | "offline_count" | "-offline_count" | "records" | "-records" | "bytes" | "-bytes" | "groups_count" | "-groups_count" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined; readonly show?: "regular" | "internal" | "unhealthy" | "all" | undefined }; body: undefined; response: TopicSummaryList };
  getTopicSummary: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: undefined; response: TopicDetails };
  listPartitionSummaries: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly search?: string | undefined; readonly sort?: "partition_id" | "-partition_id" | "leader_id" | "-leader_id" | "in_sync_replicas" | "-in_sync_replicas" | "start_offset" | "-start_offset" | "end_offset" | "-end_offset" | "records" | "-records" | "bytes" | "-bytes" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: PartitionSummaryList };
  listTopicProducers: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly search?: string | undefined; readonly sort?: "producer_id" | "-producer_id" | "transactional_id" | "-transactional_id" | "last_timestamp_ms" | "-last_timestamp_ms" | "open_partitions" | "-open_partitions" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: TopicProducerList };
  previewDeleteRecords: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: PreviewDeleteRecordsRequest; response: DeletionPreview };
  deleteRecords: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: DeleteRecordsRequest; response: undefined };
  listGroupSummaries: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "consumer_group_id" | "-consumer_group_id" | "type" | "-type" | "state" | "-state" | "members_count" | "-members_count" | "topics_count" | "-topics_count" | "lag" | "-lag" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined; readonly show?: "stable" | "rebalancing" | "empty" | "lagging" | "all" | undefined; readonly topic_name?: string | undefined }; body: undefined; response: GroupSummaryList };
  getGroupDetails: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: undefined; response: GroupDetails };
  listGroupOffsets: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | "offset" | "-offset" | "end_offset" | "-end_offset" | "lag" | "-lag" | "client_id" | "-client_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: GroupOffsetList };
  previewOffsetReset: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: PreviewOffsetResetRequest; response: ResetPreview };
  resetOffsets: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: ResetOffsetsRequest; response: undefined };
  deleteOffsets: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: DeleteOffsetsRequest; response: undefined };
  deleteGroup: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: undefined; response: undefined };
  search: { parameters: { readonly cluster_id: string; readonly q: string; readonly limit?: number | undefined }; body: undefined; response: SearchResultList };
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
  listTopicSummaries: ["GET", "/v3/clusters/{cluster_id}/topic-summaries"],
  getTopicSummary: ["GET", "/v3/clusters/{cluster_id}/topic-summaries/{topic_name}"],
  listPartitionSummaries: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partition-summaries"],
  listTopicProducers: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/producers"],
  previewDeleteRecords: ["POST", "/v3/clusters/{cluster_id}/topics/{topic_name}/records:preview-delete"],
  deleteRecords: ["POST", "/v3/clusters/{cluster_id}/topics/{topic_name}/records:delete"],
  listGroupSummaries: ["GET", "/v3/clusters/{cluster_id}/group-summaries"],
  getGroupDetails: ["GET", "/v3/clusters/{cluster_id}/group-summaries/{consumer_group_id}"],
  listGroupOffsets: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/offsets"],
  previewOffsetReset: ["POST", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/offsets:preview-reset"],
  resetOffsets: ["POST", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/offsets:reset"],
  deleteOffsets: ["POST", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/offsets:delete"],
  deleteGroup: ["DELETE", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}"],
  search: ["GET", "/v3/clusters/{cluster_id}/search"],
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
