// The API's types and routes. `node tools/docs.ts` generates this file from the OpenAPI document.

export type ListMetadata = { readonly self: string; readonly next: string | null; readonly total_size?: number | undefined };
export type KafkaMetadata = { readonly self: string; readonly resource_name?: string | undefined };
export type KafkaLink = { readonly related: string };
export type KafkaCluster = { readonly kind: "KafkaCluster"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly controller?: KafkaLink | undefined; readonly acls: KafkaLink; readonly brokers: KafkaLink; readonly broker_configs: KafkaLink; readonly consumer_groups: KafkaLink; readonly topics: KafkaLink; readonly partition_reassignments: KafkaLink };
export type KafkaClusterList = { readonly kind: "KafkaClusterList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaCluster> };
export type Error = { readonly error_code: number; readonly message: string };
export type KafkaBroker = { readonly kind: "KafkaBroker"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly broker_id: number; readonly host: string; readonly port: number; readonly rack: string | null; readonly configs: KafkaLink; readonly partition_replicas: KafkaLink };
export type KafkaBrokerList = { readonly kind: "KafkaBrokerList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaBroker> };
export type KafkaTopic = { readonly kind: "KafkaTopic"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly topic_name: string; readonly is_internal: boolean; readonly replication_factor: number; readonly partitions_count: number; readonly partitions: KafkaLink; readonly configs: KafkaLink; readonly partition_reassignments: KafkaLink; readonly authorized_operations: ReadonlyArray<string> };
export type KafkaTopicList = { readonly kind: "KafkaTopicList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaTopic> };
export type CreateTopicRequest = { readonly topic_name: string; readonly partitions_count?: number | undefined; readonly replication_factor?: number | undefined; readonly replicas_assignments?: Readonly<Record<string, ReadonlyArray<number>>> | undefined; readonly configs?: ReadonlyArray<{ readonly name: string; readonly value?: string | number | boolean | null | undefined }> | undefined; readonly validate_only?: boolean | undefined };
export type PartitionCountRequest = { readonly partitions_count: number };
export type KafkaPartition = { readonly kind: "KafkaPartition"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly leader?: KafkaLink | undefined; readonly replicas: KafkaLink; readonly reassignment: KafkaLink };
export type KafkaPartitionList = { readonly kind: "KafkaPartitionList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaPartition> };
export type KafkaReplica = { readonly kind: "KafkaReplica"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly broker_id: number; readonly is_leader: boolean; readonly is_in_sync: boolean; readonly broker: KafkaLink };
export type KafkaReplicaList = { readonly kind: "KafkaReplicaList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaReplica> };
export type KafkaReassignment = { readonly kind: "KafkaReassignment"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly adding_replicas: ReadonlyArray<number>; readonly removing_replicas: ReadonlyArray<number>; readonly replicas: KafkaLink };
export type KafkaReassignmentList = { readonly kind: "KafkaReassignmentList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaReassignment> };
export type ProduceResponseData = { readonly type: "BINARY" | "JSON" | "STRING" | "AVRO" | "JSONSCHEMA" | "PROTOBUF"; readonly size: number; readonly subject?: string | null | undefined; readonly schema_id?: number | undefined; readonly schema_version?: number | null | undefined };
export type ProduceResponse = { readonly error_code: number; readonly message?: string | undefined; readonly cluster_id?: string | undefined; readonly topic_name?: string | undefined; readonly partition_id?: number | undefined; readonly offset?: number | undefined; readonly timestamp?: string | undefined; readonly key?: ProduceResponseData | undefined; readonly value?: ProduceResponseData | undefined };
export type ProduceHeader = { readonly name: string; readonly value?: string | null | undefined };
export type ProduceData = { readonly type?: "BINARY" | "JSON" | "STRING" | "AVRO" | "JSONSCHEMA" | "PROTOBUF" | undefined; readonly data?: unknown | undefined; readonly subject?: string | null | undefined; readonly subject_name_strategy?: "TOPIC_NAME" | "RECORD_NAME" | "TOPIC_RECORD_NAME" | null | undefined; readonly schema_id?: number | null | undefined; readonly schema_version?: number | null | undefined; readonly schema?: string | null | undefined };
export type ProduceRequest = { readonly partition_id?: number | null | undefined; readonly headers?: ReadonlyArray<ProduceHeader> | undefined; readonly key?: ProduceData | null | undefined; readonly value?: ProduceData | null | undefined; readonly timestamp?: string | null | undefined };
export type ProduceSuccess = { readonly id: string; readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly offset: number; readonly timestamp: string; readonly key?: ProduceResponseData | undefined; readonly value?: ProduceResponseData | undefined };
export type ProduceFailure = { readonly id: string; readonly error_code: number; readonly message: string };
export type ProduceBatchResponse = { readonly successes: ReadonlyArray<ProduceSuccess>; readonly failures: ReadonlyArray<ProduceFailure> };
export type ProduceBatchEntry = { readonly id: string; readonly partition_id?: number | null | undefined; readonly headers?: ReadonlyArray<ProduceHeader> | undefined; readonly key?: ProduceData | null | undefined; readonly value?: ProduceData | null | undefined; readonly timestamp?: string | null | undefined };
export type ProduceBatchRequest = { readonly entries: ReadonlyArray<ProduceBatchEntry> };
export type ProduceV2Response = { readonly offsets: ReadonlyArray<{ readonly partition: number | null; readonly offset: number | null; readonly error_code: number | null; readonly error: string | null }>; readonly key_schema_id: null; readonly value_schema_id: null };
export type ProduceV2Request = { readonly records: ReadonlyArray<{ readonly key?: unknown | undefined; readonly value?: unknown | undefined; readonly partition?: number | null | undefined }>; readonly key_schema?: unknown | undefined; readonly key_schema_id?: unknown | undefined; readonly value_schema?: unknown | undefined; readonly value_schema_id?: unknown | undefined };
export type KafkaConfigSynonym = { readonly name: string; readonly value: string | null; readonly source: "DYNAMIC_TOPIC_CONFIG" | "DYNAMIC_BROKER_CONFIG" | "DYNAMIC_DEFAULT_BROKER_CONFIG" | "STATIC_BROKER_CONFIG" | "DEFAULT_CONFIG" | "DYNAMIC_BROKER_LOGGER_CONFIG" | "UNKNOWN" };
export type KafkaTopicConfig = { readonly kind: "KafkaTopicConfig"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly topic_name: string; readonly name: string; readonly value: string | null; readonly source: "DYNAMIC_TOPIC_CONFIG" | "DYNAMIC_BROKER_CONFIG" | "DYNAMIC_DEFAULT_BROKER_CONFIG" | "STATIC_BROKER_CONFIG" | "DEFAULT_CONFIG" | "DYNAMIC_BROKER_LOGGER_CONFIG" | "UNKNOWN"; readonly is_default: boolean; readonly is_read_only: boolean; readonly is_sensitive: boolean; readonly synonyms: ReadonlyArray<KafkaConfigSynonym> };
export type KafkaTopicConfigList = { readonly kind: "KafkaTopicConfigList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaTopicConfig> };
export type AlterConfigsRequest = { readonly data: ReadonlyArray<{ readonly name: string; readonly value?: string | number | boolean | null | undefined; readonly operation?: "SET" | "DELETE" | null | undefined }>; readonly validate_only?: boolean | undefined };
export type UpdateConfigRequest = { readonly value?: string | number | boolean | null | undefined };
export type KafkaBrokerConfig = { readonly kind: "KafkaBrokerConfig"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly broker_id: number; readonly name: string; readonly value: string | null; readonly source: "DYNAMIC_TOPIC_CONFIG" | "DYNAMIC_BROKER_CONFIG" | "DYNAMIC_DEFAULT_BROKER_CONFIG" | "STATIC_BROKER_CONFIG" | "DEFAULT_CONFIG" | "DYNAMIC_BROKER_LOGGER_CONFIG" | "UNKNOWN"; readonly is_default: boolean; readonly is_read_only: boolean; readonly is_sensitive: boolean; readonly synonyms: ReadonlyArray<KafkaConfigSynonym> };
export type KafkaBrokerConfigList = { readonly kind: "KafkaBrokerConfigList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaBrokerConfig> };
export type KafkaClusterConfig = { readonly kind: "KafkaClusterConfig"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly config_type: "BROKER"; readonly name: string; readonly value: string | null; readonly source: "DYNAMIC_TOPIC_CONFIG" | "DYNAMIC_BROKER_CONFIG" | "DYNAMIC_DEFAULT_BROKER_CONFIG" | "STATIC_BROKER_CONFIG" | "DEFAULT_CONFIG" | "DYNAMIC_BROKER_LOGGER_CONFIG" | "UNKNOWN"; readonly is_default: boolean; readonly is_read_only: boolean; readonly is_sensitive: boolean; readonly synonyms: ReadonlyArray<KafkaConfigSynonym> };
export type KafkaClusterConfigList = { readonly kind: "KafkaClusterConfigList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaClusterConfig> };
export type KafkaConsumerGroup = { readonly kind: "KafkaConsumerGroup"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly consumer_group_id: string; readonly is_simple: boolean; readonly partition_assignor: string; readonly state: string; readonly coordinator: KafkaLink; readonly consumers: KafkaLink; readonly lag_summary: KafkaLink };
export type KafkaConsumerGroupList = { readonly kind: "KafkaConsumerGroupList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaConsumerGroup> };
export type KafkaConsumer = { readonly kind: "KafkaConsumer"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly consumer_group_id: string; readonly consumer_id: string; readonly instance_id: string | null; readonly client_id: string; readonly assignments: KafkaLink };
export type KafkaConsumerList = { readonly kind: "KafkaConsumerList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaConsumer> };
export type KafkaConsumerAssignment = { readonly kind: "KafkaConsumerAssignment"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly consumer_group_id: string; readonly consumer_id: string; readonly topic_name: string; readonly partition_id: number; readonly partition: KafkaLink; readonly lag: KafkaLink };
export type KafkaConsumerAssignmentList = { readonly kind: "KafkaConsumerAssignmentList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaConsumerAssignment> };
export type KafkaConsumerGroupLagSummary = { readonly kind: "KafkaConsumerGroupLagSummary"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly consumer_group_id: string; readonly max_lag_consumer_id: string; readonly max_lag_instance_id: string | null; readonly max_lag_client_id: string; readonly max_lag_topic_name: string; readonly max_lag_partition_id: number; readonly max_lag: number; readonly total_lag: number; readonly max_lag_consumer: KafkaLink; readonly max_lag_partition: KafkaLink };
export type KafkaConsumerLag = { readonly kind: "KafkaConsumerLag"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly consumer_group_id: string; readonly topic_name: string; readonly partition_id: number; readonly consumer_id: string; readonly instance_id: string | null; readonly client_id: string; readonly current_offset: number; readonly log_end_offset: number; readonly lag: number };
export type KafkaConsumerLagList = { readonly kind: "KafkaConsumerLagList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaConsumerLag> };
export type KafkaAcl = { readonly kind: "KafkaAcl"; readonly metadata: KafkaMetadata; readonly cluster_id: string; readonly resource_type: "UNKNOWN" | "TOPIC" | "GROUP" | "CLUSTER" | "TRANSACTIONAL_ID" | "DELEGATION_TOKEN" | "USER"; readonly resource_name: string; readonly pattern_type: "UNKNOWN" | "LITERAL" | "PREFIXED"; readonly principal: string; readonly host: string; readonly operation: "UNKNOWN" | "ALL" | "READ" | "WRITE" | "CREATE" | "DELETE" | "ALTER" | "DESCRIBE" | "CLUSTER_ACTION" | "DESCRIBE_CONFIGS" | "ALTER_CONFIGS" | "IDEMPOTENT_WRITE" | "CREATE_TOKENS" | "DESCRIBE_TOKENS" | "TWO_PHASE_COMMIT"; readonly permission: "UNKNOWN" | "DENY" | "ALLOW" };
export type KafkaAclList = { readonly kind: "KafkaAclList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaAcl> };
export type CreateAclRequest = { readonly resource_type: "TOPIC" | "GROUP" | "CLUSTER" | "TRANSACTIONAL_ID" | "DELEGATION_TOKEN" | "USER"; readonly resource_name: string; readonly pattern_type: "LITERAL" | "PREFIXED"; readonly principal: string; readonly host: string; readonly operation: "ALL" | "READ" | "WRITE" | "CREATE" | "DELETE" | "ALTER" | "DESCRIBE" | "CLUSTER_ACTION" | "DESCRIBE_CONFIGS" | "ALTER_CONFIGS" | "IDEMPOTENT_WRITE" | "CREATE_TOKENS" | "DESCRIBE_TOKENS" | "TWO_PHASE_COMMIT"; readonly permission: "DENY" | "ALLOW" };
export type CreateAclsRequest = { readonly data: ReadonlyArray<CreateAclRequest> };
export type KafkaDeletedAcls = { readonly data: ReadonlyArray<KafkaAcl> };
export type SessionCluster = { readonly name: string; readonly cluster_id: string | null; readonly logins: ReadonlyArray<"none" | "password" | "token" | "certificate" | "openid">; readonly is_signed_in: boolean; readonly can_sign_out: boolean; readonly principal: string | null; readonly is_read_only: boolean; readonly has_schema_registry: boolean; readonly has_connect: boolean; readonly is_reachable: boolean; readonly problem: string | null; readonly is_gofka: boolean; readonly notice: string | null };
export type Session = { readonly clusters: ReadonlyArray<SessionCluster> };
export type SignInRequest = { readonly cluster: string; readonly username?: string | undefined; readonly password?: string | undefined; readonly token?: string | undefined };
export type RecordContent = { readonly format: "json" | "text" | "hex" | "base64" | "avro" | "protobuf" | "json-schema"; readonly text: string; readonly size: number; readonly is_truncated: boolean; readonly schema_id: number | null; readonly problem: string | null };
export type RecordHeader = { readonly name: string; readonly value: RecordContent | null };
export type KafkaRecord = { readonly partition_id: number; readonly offset: number; readonly timestamp: number; readonly key: RecordContent | null; readonly value: RecordContent | null; readonly headers: ReadonlyArray<RecordHeader>; readonly headers_count: number };
export type ScanProgress = { readonly scanned: number; readonly total: number; readonly matched: number; readonly cursor: string | null; readonly notices: ReadonlyArray<string> };
export type KafkaRecordList = { readonly kind: "KafkaRecordList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaRecord>; readonly progress: ScanProgress };
export type RecordSearchEvent = { readonly data: ReadonlyArray<KafkaRecord>; readonly progress: ScanProgress; readonly is_last: boolean; readonly error: Error | null };
export type RecordTailEvent = { readonly data: ReadonlyArray<KafkaRecord>; readonly skipped: number; readonly cursor: string; readonly notices: ReadonlyArray<string>; readonly error: Error | null };
export type FilterProblem = { readonly message: string; readonly position: number };
export type FilterCheck = { readonly error: FilterProblem | null };
export type TopicSummary = { readonly topic_name: string; readonly is_internal: boolean; readonly replication_factor: number; readonly partitions_count: number; readonly under_replicated_count: number; readonly offline_count: number; readonly records: number | null; readonly bytes: number | null; readonly groups_count: number | null };
export type TopicTotals = { readonly topics_count: number; readonly internal_count: number; readonly partitions_count: number; readonly under_replicated_count: number; readonly offline_count: number; readonly records: number | null; readonly bytes: number | null };
export type ListNotice = { readonly about: "topics" | "groups" | "offsets" | "sizes" | "lags" | "producers" | "users" | "transactions"; readonly reason: "denied" | "unavailable" | "loading"; readonly message: string };
export type TopicSummaryList = { readonly kind: "TopicSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<TopicSummary>; readonly totals: TopicTotals; readonly as_of_ms: number; readonly notices: ReadonlyArray<ListNotice> };
export type TopicDetails = { readonly kind: "TopicDetails"; readonly topic_id: string | null; readonly topic_name: string; readonly is_internal: boolean; readonly replication_factor: number; readonly partitions_count: number; readonly under_replicated_count: number; readonly offline_count: number; readonly records: number | null; readonly bytes: number | null; readonly groups_count: number | null; readonly notices: ReadonlyArray<ListNotice> };
export type PartitionSummary = { readonly partition_id: number; readonly leader_id: number | null; readonly replicas: ReadonlyArray<number>; readonly in_sync_replicas: ReadonlyArray<number>; readonly start_offset: number | null; readonly end_offset: number | null; readonly records: number | null; readonly bytes: number | null };
export type PartitionSummaryList = { readonly kind: "PartitionSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<PartitionSummary>; readonly notices: ReadonlyArray<ListNotice> };
export type TopicProducer = { readonly producer_id: number; readonly producer_epoch: number; readonly transactional_id: string | null; readonly last_timestamp_ms: number | null; readonly partitions: ReadonlyArray<number>; readonly open_partitions: ReadonlyArray<number> };
export type TopicProducerList = { readonly kind: "TopicProducerList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<TopicProducer>; readonly producers_count: number; readonly open_transactions_count: number; readonly notices: ReadonlyArray<ListNotice> };
export type PlannedDeletion = { readonly partition_id: number; readonly offset: number; readonly records: number; readonly adjusted: "before_start" | "after_end" | "no_later_record" | null };
export type DeletionPreview = { readonly kind: "DeletionPreview"; readonly data: ReadonlyArray<PlannedDeletion> };
export type PreviewDeleteRecordsRequest = { readonly before: "earliest" | "latest" | { readonly offset: number } | { readonly timestamp_ms: number }; readonly partitions?: ReadonlyArray<number> | undefined };
export type DeleteRecordsRequest = { readonly offsets: ReadonlyArray<{ readonly partition_id: number; readonly offset: number }> };
export type GroupSummary = { readonly consumer_group_id: string; readonly type: string; readonly protocol_type: string; readonly state: string; readonly members_count: number | null; readonly topics_count: number | null; readonly topic_names: ReadonlyArray<string>; readonly lag: number | null };
export type GroupTotals = { readonly groups_count: number; readonly stable_count: number; readonly rebalancing_count: number; readonly empty_count: number; readonly lagging_count: number | null; readonly lag: number | null; readonly furthest_behind: GroupSummary | null };
export type GroupSummaryList = { readonly kind: "GroupSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<GroupSummary>; readonly totals: GroupTotals; readonly as_of_ms: number; readonly notices: ReadonlyArray<ListNotice> };
export type GroupMember = { readonly consumer_id: string; readonly instance_id: string | null; readonly client_id: string; readonly host: string; readonly assignment: ReadonlyArray<{ readonly topic_name: string; readonly partitions: ReadonlyArray<number> }>; readonly lag: number | null };
export type GroupDetails = { readonly kind: "GroupDetails"; readonly consumer_group_id: string; readonly type: string; readonly protocol_type: string; readonly state: string; readonly partition_assignor: string; readonly coordinator_id: number; readonly partitions_count: number; readonly unavailable_count: number; readonly lag: number | null; readonly topics: ReadonlyArray<{ readonly topic_name: string; readonly lag: number | null }>; readonly members: ReadonlyArray<GroupMember> };
export type GroupOffset = { readonly topic_name: string; readonly partition_id: number; readonly offset: number | null; readonly end_offset: number | null; readonly lag: number | null; readonly consumer_id: string | null; readonly client_id: string | null };
export type GroupOffsetList = { readonly kind: "GroupOffsetList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<GroupOffset> };
export type PlannedReset = { readonly topic_name: string; readonly partition_id: number; readonly current_offset: number | null; readonly offset: number; readonly lag: number; readonly change: number | null; readonly adjusted: "before_start" | "after_end" | "no_later_record" | null };
export type ResetPreview = { readonly kind: "ResetPreview"; readonly data: ReadonlyArray<PlannedReset> };
export type PreviewOffsetResetRequest = { readonly to: "earliest" | "latest" | { readonly offset: number } | { readonly timestamp_ms: number } | { readonly shift: number }; readonly topics?: ReadonlyArray<{ readonly topic_name: string; readonly partitions?: ReadonlyArray<number> | undefined }> | undefined };
export type ResetOffsetsRequest = { readonly offsets: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly offset: number }> };
export type DeleteOffsetsRequest = { readonly topic_names: ReadonlyArray<string> };
export type SearchResult = { readonly type: "topic" | "group" | "node" | "user" | "transaction"; readonly name: string; readonly detail: string };
export type SearchResultList = { readonly kind: "SearchResultList"; readonly data: ReadonlyArray<SearchResult>; readonly total_size: number; readonly notices: ReadonlyArray<ListNotice> };
export type LaggingGroup = { readonly consumer_group_id: string; readonly topic_names: ReadonlyArray<string>; readonly members_count: number; readonly lag: number; readonly backlog_ms: number | null; readonly lag_series: ReadonlyArray<number | null>; readonly reason: string };
export type Change = { readonly type: "topics" | "partitions" | "settings" | "nodes" | "groups"; readonly severity: "info" | "warn" | "bad"; readonly from_ms: number; readonly to_ms: number; readonly subject: string; readonly sentence: string; readonly because: string | null; readonly by: string | null; readonly topic_name: string | null; readonly consumer_group_id: string | null; readonly node_id: number | null; readonly events_count: number; readonly events: ReadonlyArray<{ readonly at_ms: number; readonly subject: string; readonly sentence: string }> };
export type GofkaOverview = { readonly kind: "GofkaOverview"; readonly as_of_ms: number; readonly status: "ok" | "warn" | "bad"; readonly headline: string; readonly advice: string | null; readonly problems: ReadonlyArray<string>; readonly warnings: ReadonlyArray<string>; readonly hidden: ReadonlyArray<string>; readonly may_describe_cluster: boolean; readonly has_history: boolean; readonly bootstrap_servers: string; readonly nodes_count: number; readonly serving_nodes_count: number; readonly topics_count: number; readonly partitions_count: number; readonly internal_partitions_count: number; readonly groups_count: number | null; readonly stored_bytes: number | null; readonly lagging_groups: ReadonlyArray<LaggingGroup> | null; readonly changes: ReadonlyArray<Change> };
export type ChangeNotice = { readonly at_ms: number; readonly is_reachable: boolean; readonly changed: ReadonlyArray<"topics" | "groups" | "nodes" | "settings"> };
export type GofkaChangeList = { readonly kind: "GofkaChangeList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<Change>; readonly complete_since_ms: number | null; readonly is_cut: boolean; readonly missing_node_ids: ReadonlyArray<number> };
export type TimelineMark = { readonly at_ms: number; readonly severity: "info" | "warn" | "bad"; readonly count: number; readonly sentence: string };
export type GofkaTimeline = { readonly kind: "GofkaTimeline"; readonly from_ms: number; readonly to_ms: number; readonly marks: ReadonlyArray<TimelineMark>; readonly complete_since_ms: number | null; readonly is_cut: boolean; readonly missing_node_ids: ReadonlyArray<number> };
export type PastNode = { readonly node_id: number; readonly state: "starting" | "serving" | "away"; readonly since_ms: number | null; readonly because: string | null };
export type HistoryCoverage = { readonly since_ms: number | null; readonly gap: string | null };
export type PastPartition = { readonly topic_name: string; readonly partition_id: number; readonly leader_id: number | null; readonly replicas: ReadonlyArray<number>; readonly in_sync_replicas: ReadonlyArray<number>; readonly since_ms: number | null; readonly because: string | null };
export type PastPartitions = { readonly topics_count: number; readonly partitions_count: number; readonly offline_count: number; readonly under_replicated_count: number; readonly nodes: ReadonlyArray<{ readonly node_id: number; readonly leaders_count: number; readonly replicas_count: number }>; readonly troubled: ReadonlyArray<PastPartition> };
export type GofkaClusterMoment = { readonly kind: "GofkaClusterMoment"; readonly at_ms: number; readonly controller_id: number | null; readonly nodes: ReadonlyArray<PastNode> | null; readonly nodes_coverage: HistoryCoverage; readonly partitions: PastPartitions | null; readonly partitions_coverage: HistoryCoverage };
export type PastSetting = { readonly name: string; readonly value: string | null; readonly current_value: string | null; readonly since_ms: number | null; readonly by: string | null };
export type GofkaTopicMoment = { readonly kind: "GofkaTopicMoment"; readonly at_ms: number; readonly partitions: ReadonlyArray<PastPartition> | null; readonly partitions_coverage: HistoryCoverage; readonly settings: ReadonlyArray<PastSetting> | null; readonly settings_coverage: HistoryCoverage };
export type PastMember = { readonly consumer_id: string; readonly client_id: string; readonly host: string; readonly instance_id: string | null; readonly topics: ReadonlyArray<{ readonly topic_name: string; readonly partitions: string }> };
export type GofkaGroupMoment = { readonly kind: "GofkaGroupMoment"; readonly at_ms: number; readonly rebalance_cause: string | null; readonly assigned_ms: number | null; readonly generation: number | null; readonly lag: number | null; readonly members: ReadonlyArray<PastMember> | null; readonly members_coverage: HistoryCoverage; readonly hides_topics: boolean };
export type GofkaSeries = { readonly kind: "GofkaSeries"; readonly span: "hour" | "day"; readonly step_ms: number; readonly until_ms: number | null; readonly records_per_second: ReadonlyArray<number | null>; readonly bytes: ReadonlyArray<number | null>; readonly lag: ReadonlyArray<number | null>; readonly read_per_second: ReadonlyArray<number | null> };
export type RebalanceEpisode = { readonly from_ms: number; readonly to_ms: number; readonly rebalances_count: number; readonly sentences: ReadonlyArray<string>; readonly advice: ReadonlyArray<string> };
export type GofkaGroupExplanation = { readonly kind: "GofkaGroupExplanation"; readonly lag_sentence: string | null; readonly episodes: ReadonlyArray<RebalanceEpisode>; readonly complete_since_ms: number | null; readonly missing_node_ids: ReadonlyArray<number> };
export type NodeDirectory = { readonly path: string; readonly error: string | null; readonly is_cordoned: boolean; readonly size_bytes: number | null; readonly volume_bytes: number | null; readonly free_bytes: number | null; readonly largest_replicas: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly size_bytes: number }> };
export type NodeSummary = { readonly node_id: number; readonly address: string | null; readonly rack: string | null; readonly is_fenced: boolean; readonly is_controller: boolean | null; readonly leaders_count: number; readonly replicas_count: number; readonly out_of_sync_count: number; readonly electable_count: number; readonly size_bytes: number | null; readonly directories: ReadonlyArray<NodeDirectory> | null };
export type NodeSummaryList = { readonly kind: "NodeSummaryList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<NodeSummary>; readonly notices: ReadonlyArray<ListNotice> };
export type LeaderElection = { readonly elected_count: number; readonly failures: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly message: string }> };
export type ElectLeadersRequest = { readonly topic_names?: ReadonlyArray<string> | undefined };
export type KafkaQuorumMember = { readonly node_id: number; readonly directory_id: string | null; readonly role: "leader" | "voter" | "observer"; readonly addresses: ReadonlyArray<string>; readonly is_following: boolean; readonly lag: number; readonly last_fetch_ms: number | null; readonly last_caught_up_ms: number | null };
export type KafkaQuorum = { readonly kind: "KafkaQuorum"; readonly leader_id: number | null; readonly leader_epoch: number; readonly high_watermark: number; readonly members: ReadonlyArray<KafkaQuorumMember> };
export type KafkaFeature = { readonly name: string; readonly level: number; readonly min_level: number; readonly max_level: number };
export type KafkaFeatureList = { readonly kind: "KafkaFeatureList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaFeature> };
export type KafkaPartitionMove = { readonly topic_name: string; readonly partition_id: number; readonly old_replicas: ReadonlyArray<number>; readonly replicas: ReadonlyArray<number>; readonly copied_bytes: number | null; readonly total_bytes: number | null };
export type KafkaPartitionMoveList = { readonly kind: "KafkaPartitionMoveList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaPartitionMove>; readonly partitions_count: number; readonly copied_bytes: number | null; readonly total_bytes: number | null };
export type KafkaReassignmentPlan = { readonly kind: "KafkaReassignmentPlan"; readonly data: ReadonlyArray<KafkaPartitionMove>; readonly total_bytes: number | null };
export type PlanReassignmentsRequest = { readonly topic_names: ReadonlyArray<string>; readonly node_ids?: ReadonlyArray<number> | undefined; readonly replication_factor?: number | undefined };
export type ChangedReassignments = { readonly partitions_count: number };
export type StartReassignmentsRequest = { readonly data: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number; readonly replicas: ReadonlyArray<number> }> };
export type CancelReassignmentsRequest = { readonly data?: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number }> | undefined };
export type KafkaTransactionSummary = { readonly transactional_id: string; readonly state: string; readonly producer_id: number; readonly coordinator_id: number; readonly start_ms: number | null };
export type KafkaTransactionList = { readonly kind: "KafkaTransactionList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaTransactionSummary>; readonly transactions_count: number; readonly open_count: number; readonly oldest_open: KafkaTransactionSummary | null; readonly unavailable_coordinators: ReadonlyArray<{ readonly node_id: number; readonly message: string }> };
export type KafkaTransaction = { readonly kind: "KafkaTransaction"; readonly transactional_id: string; readonly state: string; readonly producer_id: number; readonly coordinator_id: number; readonly start_ms: number | null; readonly producer_epoch: number; readonly timeout_ms: number; readonly partitions: ReadonlyArray<{ readonly topic_name: string; readonly partition_id: number }> };
export type KafkaHangingTransaction = { readonly topic_name: string; readonly partition_id: number; readonly producer_id: number; readonly start_offset: number; readonly last_timestamp_ms: number; readonly transactional_id: string | null };
export type KafkaHangingTransactionList = { readonly kind: "KafkaHangingTransactionList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaHangingTransaction>; readonly checked_partitions_count: number; readonly skipped_partitions_count: number; readonly skipped_errors: ReadonlyArray<string> };
export type AbortTransactionRequest = { readonly topic_name: string; readonly partition_id: number; readonly producer_id: number; readonly start_offset: number };
export type KafkaConnectorTask = { readonly task_id: number; readonly state: string; readonly worker_id: string | null; readonly trace: string | null };
export type KafkaConnector = { readonly kind: "KafkaConnector"; readonly connector_name: string; readonly type: string | null; readonly class_name: string | null; readonly state: string; readonly worker_id: string | null; readonly trace: string | null; readonly has_failed: boolean; readonly tasks: ReadonlyArray<KafkaConnectorTask> };
export type KafkaConnectorList = { readonly kind: "KafkaConnectorList"; readonly metadata: ListMetadata; readonly data: ReadonlyArray<KafkaConnector>; readonly connectors_count: number; readonly running_count: number; readonly failed_count: number };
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
  listKafkaClusters: { parameters: { readonly search?: string | undefined; readonly sort?: "cluster_id" | "-cluster_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaClusterList };
  getKafkaCluster: { parameters: { readonly cluster_id: string }; body: undefined; response: KafkaCluster };
  listKafkaBrokers: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "broker_id" | "-broker_id" | "host" | "-host" | "rack" | "-rack" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaBrokerList };
  getKafkaBroker: { parameters: { readonly cluster_id: string; readonly broker_id: number }; body: undefined; response: KafkaBroker };
  listKafkaTopics: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partitions_count" | "-partitions_count" | "replication_factor" | "-replication_factor" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaTopicList };
  createKafkaTopic: { parameters: { readonly cluster_id: string }; body: CreateTopicRequest; response: KafkaTopic };
  getKafkaTopic: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly include_authorized_operations?: boolean | undefined }; body: undefined; response: KafkaTopic };
  updatePartitionCountKafkaTopic: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: PartitionCountRequest; response: KafkaTopic };
  deleteKafkaTopic: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: undefined; response: undefined };
  listKafkaPartitions: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaPartitionList };
  getKafkaPartition: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number }; body: undefined; response: KafkaPartition };
  listKafkaReplicas: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaReplicaList };
  getKafkaReplica: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly broker_id: number }; body: undefined; response: KafkaReplica };
  listKafkaBrokerReplicas: { parameters: { readonly cluster_id: string; readonly broker_id: number; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaReplicaList };
  listKafkaAllReassignments: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaReassignmentList };
  listKafkaTopicReassignments: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaReassignmentList };
  getKafkaReassignment: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number }; body: undefined; response: KafkaReassignment };
  produceRecord: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: ProduceRequest; response: ProduceResponse };
  listRecords: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly order?: "oldest" | "newest" | undefined; readonly from_offset?: number | undefined; readonly until_offset?: number | undefined; readonly from_ms?: number | undefined; readonly until_ms?: number | undefined; readonly partition?: ReadonlyArray<number> | undefined; readonly filter?: string | undefined; readonly key_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly value_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly isolation?: "read_uncommitted" | "read_committed" | undefined; readonly cursor?: string | undefined; readonly limit?: number | undefined }; body: undefined; response: KafkaRecordList };
  produceRecordsBatch: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: ProduceBatchRequest; response: ProduceBatchResponse };
  produceV2: { parameters: { readonly topic_name: string }; body: ProduceV2Request; response: ProduceV2Response };
  produceV2ToPartition: { parameters: { readonly topic_name: string; readonly partition_id: number }; body: ProduceV2Request; response: ProduceV2Response };
  listKafkaTopicConfigs: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly search?: string | undefined; readonly sort?: "name" | "-name" | "source" | "-source" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaTopicConfigList };
  updateKafkaTopicConfigBatch: { parameters: { readonly cluster_id: string; readonly topic_name: string }; body: AlterConfigsRequest; response: undefined };
  getKafkaTopicConfig: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly name: string }; body: undefined; response: KafkaTopicConfig };
  updateKafkaTopicConfig: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly name: string }; body: UpdateConfigRequest; response: undefined };
  deleteKafkaTopicConfig: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly name: string }; body: undefined; response: undefined };
  listKafkaBrokerConfigs: { parameters: { readonly cluster_id: string; readonly broker_id: number; readonly search?: string | undefined; readonly sort?: "name" | "-name" | "source" | "-source" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaBrokerConfigList };
  updateKafkaBrokerConfigs: { parameters: { readonly cluster_id: string; readonly broker_id: number }; body: AlterConfigsRequest; response: undefined };
  getKafkaBrokerConfig: { parameters: { readonly cluster_id: string; readonly broker_id: number; readonly name: string }; body: undefined; response: KafkaBrokerConfig };
  updateKafkaBrokerConfig: { parameters: { readonly cluster_id: string; readonly broker_id: number; readonly name: string }; body: UpdateConfigRequest; response: undefined };
  deleteKafkaBrokerConfig: { parameters: { readonly cluster_id: string; readonly broker_id: number; readonly name: string }; body: undefined; response: undefined };
  listKafkaClusterConfigs: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "name" | "-name" | "source" | "-source" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaClusterConfigList };
  updateKafkaClusterConfigs: { parameters: { readonly cluster_id: string }; body: AlterConfigsRequest; response: undefined };
  getKafkaClusterConfig: { parameters: { readonly cluster_id: string; readonly name: string }; body: undefined; response: KafkaClusterConfig };
  updateKafkaClusterConfig: { parameters: { readonly cluster_id: string; readonly name: string }; body: UpdateConfigRequest; response: undefined };
  deleteKafkaClusterConfig: { parameters: { readonly cluster_id: string; readonly name: string }; body: undefined; response: undefined };
  listKafkaAllTopicConfigs: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaTopicConfigList };
  listKafkaDefaultTopicConfigs: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly search?: string | undefined; readonly sort?: "name" | "-name" | "source" | "-source" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaTopicConfigList };
  listKafkaAllBrokerConfigs: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "broker_id" | "-broker_id" | "name" | "-name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaBrokerConfigList };
  listKafkaConsumerGroups: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "consumer_group_id" | "-consumer_group_id" | "state" | "-state" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaConsumerGroupList };
  getKafkaConsumerGroup: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: undefined; response: KafkaConsumerGroup };
  deleteGroup: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: undefined; response: undefined };
  listKafkaConsumers: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly search?: string | undefined; readonly sort?: "consumer_id" | "-consumer_id" | "client_id" | "-client_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaConsumerList };
  getKafkaConsumer: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly consumer_id: string }; body: undefined; response: KafkaConsumer };
  listKafkaConsumerAssignment: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly consumer_id: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaConsumerAssignmentList };
  getKafkaConsumerAssignment: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly consumer_id: string; readonly topic_name: string; readonly partition_id: number }; body: undefined; response: KafkaConsumerAssignment };
  getKafkaConsumerGroupLagSummary: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: undefined; response: KafkaConsumerGroupLagSummary };
  listKafkaConsumerLags: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly search?: string | undefined; readonly sort?: "topic_name" | "-topic_name" | "partition_id" | "-partition_id" | "lag" | "-lag" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaConsumerLagList };
  getKafkaConsumerLag: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly topic_name: string; readonly partition_id: number }; body: undefined; response: KafkaConsumerLag };
  getKafkaAcls: { parameters: { readonly cluster_id: string; readonly resource_type?: "ANY" | "TOPIC" | "GROUP" | "CLUSTER" | "TRANSACTIONAL_ID" | "DELEGATION_TOKEN" | "USER" | undefined; readonly resource_name?: string | undefined; readonly pattern_type?: "ANY" | "MATCH" | "LITERAL" | "PREFIXED" | undefined; readonly principal?: string | undefined; readonly host?: string | undefined; readonly operation?: "ANY" | "ALL" | "READ" | "WRITE" | "CREATE" | "DELETE" | "ALTER" | "DESCRIBE" | "CLUSTER_ACTION" | "DESCRIBE_CONFIGS" | "ALTER_CONFIGS" | "IDEMPOTENT_WRITE" | "CREATE_TOKENS" | "DESCRIBE_TOKENS" | "TWO_PHASE_COMMIT" | undefined; readonly permission?: "ANY" | "DENY" | "ALLOW" | undefined; readonly search?: string | undefined; readonly sort?: "principal" | "-principal" | "resource_type" | "-resource_type" | "resource_name" | "-resource_name" | "operation" | "-operation" | "permission" | "-permission" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaAclList };
  createKafkaAcls: { parameters: { readonly cluster_id: string }; body: CreateAclRequest; response: undefined };
  deleteKafkaAcls: { parameters: { readonly cluster_id: string; readonly resource_type: "ANY" | "TOPIC" | "GROUP" | "CLUSTER" | "TRANSACTIONAL_ID" | "DELEGATION_TOKEN" | "USER"; readonly resource_name?: string | undefined; readonly pattern_type: "ANY" | "MATCH" | "LITERAL" | "PREFIXED"; readonly principal?: string | undefined; readonly host?: string | undefined; readonly operation: "ANY" | "ALL" | "READ" | "WRITE" | "CREATE" | "DELETE" | "ALTER" | "DESCRIBE" | "CLUSTER_ACTION" | "DESCRIBE_CONFIGS" | "ALTER_CONFIGS" | "IDEMPOTENT_WRITE" | "CREATE_TOKENS" | "DESCRIBE_TOKENS" | "TWO_PHASE_COMMIT"; readonly permission: "ANY" | "DENY" | "ALLOW" }; body: undefined; response: KafkaDeletedAcls };
  batchCreateKafkaAcls: { parameters: { readonly cluster_id: string }; body: CreateAclsRequest; response: undefined };
  getSession: { parameters: Record<never, never>; body: undefined; response: Session };
  signIn: { parameters: Record<never, never>; body: SignInRequest; response: Session };
  signOut: { parameters: { readonly cluster?: string | undefined }; body: undefined; response: Session };
  searchRecords: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly order?: "oldest" | "newest" | undefined; readonly from_offset?: number | undefined; readonly until_offset?: number | undefined; readonly from_ms?: number | undefined; readonly until_ms?: number | undefined; readonly partition?: ReadonlyArray<number> | undefined; readonly filter?: string | undefined; readonly key_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly value_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly isolation?: "read_uncommitted" | "read_committed" | undefined; readonly cursor?: string | undefined; readonly limit?: number | undefined }; body: undefined; response: RecordSearchEvent };
  exportRecords: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly order?: "oldest" | "newest" | undefined; readonly from_offset?: number | undefined; readonly until_offset?: number | undefined; readonly from_ms?: number | undefined; readonly until_ms?: number | undefined; readonly partition?: ReadonlyArray<number> | undefined; readonly filter?: string | undefined; readonly key_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly value_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly isolation?: "read_uncommitted" | "read_committed" | undefined; readonly cursor?: string | undefined; readonly limit?: number | undefined; readonly format?: "jsonl" | "csv" | undefined }; body: undefined; response: unknown };
  tailRecords: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly partition?: ReadonlyArray<number> | undefined; readonly filter?: string | undefined; readonly key_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly value_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly isolation?: "read_uncommitted" | "read_committed" | undefined; readonly cursor?: string | undefined; readonly last?: number | undefined; readonly limit?: number | undefined }; body: undefined; response: RecordTailEvent };
  getRecord: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly offset: number; readonly key_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly value_format?: "auto" | "json" | "text" | "hex" | "base64" | undefined; readonly max_length?: number | undefined }; body: undefined; response: KafkaRecord };
  downloadRecord: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly partition_id: number; readonly offset: number; readonly part: "key" | "value" }; body: undefined; response: unknown };
  checkFilter: { parameters: { readonly cluster_id: string; readonly filter: string }; body: undefined; response: FilterCheck };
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
  search: { parameters: { readonly cluster_id: string; readonly q: string; readonly limit?: number | undefined }; body: undefined; response: SearchResultList };
  getOverview: { parameters: { readonly cluster_id: string }; body: undefined; response: GofkaOverview };
  watchChanges: { parameters: { readonly cluster_id: string }; body: undefined; response: ChangeNotice };
  listChanges: { parameters: { readonly cluster_id: string; readonly topic_name?: string | undefined; readonly consumer_group_id?: string | undefined; readonly node_id?: number | undefined; readonly type?: "topics" | "partitions" | "settings" | "nodes" | "groups" | undefined; readonly from_ms?: number | undefined; readonly to_ms?: number | undefined; readonly include_internal?: boolean | undefined; readonly search?: string | undefined; readonly sort?: "age" | "-age" | "subject" | "-subject" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: GofkaChangeList };
  getTimeline: { parameters: { readonly cluster_id: string; readonly span_ms?: number | undefined; readonly to_ms?: number | undefined }; body: undefined; response: GofkaTimeline };
  getClusterMoment: { parameters: { readonly cluster_id: string; readonly at_ms: number }; body: undefined; response: GofkaClusterMoment };
  getTopicMoment: { parameters: { readonly cluster_id: string; readonly topic_name: string; readonly at_ms: number }; body: undefined; response: GofkaTopicMoment };
  getGroupMoment: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string; readonly at_ms: number }; body: undefined; response: GofkaGroupMoment };
  getSeries: { parameters: { readonly cluster_id: string; readonly topic_name?: string | undefined; readonly consumer_group_id?: string | undefined; readonly span?: "hour" | "day" | undefined }; body: undefined; response: GofkaSeries };
  explainGroup: { parameters: { readonly cluster_id: string; readonly consumer_group_id: string }; body: undefined; response: GofkaGroupExplanation };
  listNodeSummaries: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "node_id" | "-node_id" | "rack" | "-rack" | "leaders_count" | "-leaders_count" | "replicas_count" | "-replicas_count" | "size_bytes" | "-size_bytes" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: NodeSummaryList };
  getNodeSummary: { parameters: { readonly cluster_id: string; readonly node_id: number }; body: undefined; response: NodeSummary };
  electPreferredLeaders: { parameters: { readonly cluster_id: string }; body: ElectLeadersRequest; response: LeaderElection };
  getQuorum: { parameters: { readonly cluster_id: string }; body: undefined; response: KafkaQuorum };
  listFeatures: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "name" | "-name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaFeatureList };
  listPartitionMoves: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "partition" | "-partition" | "total_bytes" | "-total_bytes" | "progress" | "-progress" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaPartitionMoveList };
  startReassignments: { parameters: { readonly cluster_id: string }; body: StartReassignmentsRequest; response: ChangedReassignments };
  planReassignments: { parameters: { readonly cluster_id: string }; body: PlanReassignmentsRequest; response: KafkaReassignmentPlan };
  cancelReassignments: { parameters: { readonly cluster_id: string }; body: CancelReassignmentsRequest; response: ChangedReassignments };
  listTransactions: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "transactional_id" | "-transactional_id" | "state" | "-state" | "producer_id" | "-producer_id" | "start_ms" | "-start_ms" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined; readonly state?: "Empty" | "Ongoing" | "PrepareCommit" | "PrepareAbort" | "CompleteCommit" | "CompleteAbort" | "PrepareEpochFence" | "Dead" | undefined }; body: undefined; response: KafkaTransactionList };
  getTransaction: { parameters: { readonly cluster_id: string; readonly transactional_id: string }; body: undefined; response: KafkaTransaction };
  listHangingTransactions: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "last_timestamp_ms" | "-last_timestamp_ms" | "topic_name" | "-topic_name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined; readonly topic_name?: string | undefined; readonly older_than_ms?: number | undefined }; body: undefined; response: KafkaHangingTransactionList };
  abortTransaction: { parameters: { readonly cluster_id: string }; body: AbortTransactionRequest; response: undefined };
  listConnectors: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "connector_name" | "-connector_name" | "state" | "-state" | "type" | "-type" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaConnectorList };
  restartConnector: { parameters: { readonly cluster_id: string }; body: RestartConnectorRequest; response: undefined };
  listUsers: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "user_name" | "-user_name" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaUserList };
  createUser: { parameters: { readonly cluster_id: string }; body: CreateUserRequest; response: KafkaUser };
  changeUserPassword: { parameters: { readonly cluster_id: string; readonly user_name: string }; body: ChangePasswordRequest; response: undefined };
  deleteUser: { parameters: { readonly cluster_id: string; readonly user_name: string }; body: undefined; response: undefined };
  listQuotas: { parameters: { readonly cluster_id: string; readonly search?: string | undefined; readonly sort?: "entity" | "-entity" | "producer_byte_rate" | "-producer_byte_rate" | "consumer_byte_rate" | "-consumer_byte_rate" | undefined; readonly page_start?: number | undefined; readonly page_size?: number | undefined }; body: undefined; response: KafkaQuotaList };
  alterQuota: { parameters: { readonly cluster_id: string }; body: AlterQuotaRequest; response: undefined };
  getOpenApiDocument: { parameters: Record<never, never>; body: undefined; response: unknown };
  browseApi: { parameters: Record<never, never>; body: undefined; response: undefined };
};

export const operations = {
  listKafkaClusters: ["GET", "/v3/clusters"],
  getKafkaCluster: ["GET", "/v3/clusters/{cluster_id}"],
  listKafkaBrokers: ["GET", "/v3/clusters/{cluster_id}/brokers"],
  getKafkaBroker: ["GET", "/v3/clusters/{cluster_id}/brokers/{broker_id}"],
  listKafkaTopics: ["GET", "/v3/clusters/{cluster_id}/topics"],
  createKafkaTopic: ["POST", "/v3/clusters/{cluster_id}/topics"],
  getKafkaTopic: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}"],
  updatePartitionCountKafkaTopic: ["PATCH", "/v3/clusters/{cluster_id}/topics/{topic_name}"],
  deleteKafkaTopic: ["DELETE", "/v3/clusters/{cluster_id}/topics/{topic_name}"],
  listKafkaPartitions: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions"],
  getKafkaPartition: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}"],
  listKafkaReplicas: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/replicas"],
  getKafkaReplica: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/replicas/{broker_id}"],
  listKafkaBrokerReplicas: ["GET", "/v3/clusters/{cluster_id}/brokers/{broker_id}/partition-replicas"],
  listKafkaAllReassignments: ["GET", "/v3/clusters/{cluster_id}/topics/-/partitions/-/reassignment"],
  listKafkaTopicReassignments: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions/-/reassignment"],
  getKafkaReassignment: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/reassignment"],
  produceRecord: ["POST", "/v3/clusters/{cluster_id}/topics/{topic_name}/records"],
  listRecords: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/records"],
  produceRecordsBatch: ["POST", "/v3/clusters/{cluster_id}/topics/{topic_name}/records:batch"],
  produceV2: ["POST", "/topics/{topic_name}"],
  produceV2ToPartition: ["POST", "/topics/{topic_name}/partitions/{partition_id}"],
  listKafkaTopicConfigs: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/configs"],
  updateKafkaTopicConfigBatch: ["POST", "/v3/clusters/{cluster_id}/topics/{topic_name}/configs:alter"],
  getKafkaTopicConfig: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/configs/{name}"],
  updateKafkaTopicConfig: ["PUT", "/v3/clusters/{cluster_id}/topics/{topic_name}/configs/{name}"],
  deleteKafkaTopicConfig: ["DELETE", "/v3/clusters/{cluster_id}/topics/{topic_name}/configs/{name}"],
  listKafkaBrokerConfigs: ["GET", "/v3/clusters/{cluster_id}/brokers/{broker_id}/configs"],
  updateKafkaBrokerConfigs: ["POST", "/v3/clusters/{cluster_id}/brokers/{broker_id}/configs:alter"],
  getKafkaBrokerConfig: ["GET", "/v3/clusters/{cluster_id}/brokers/{broker_id}/configs/{name}"],
  updateKafkaBrokerConfig: ["PUT", "/v3/clusters/{cluster_id}/brokers/{broker_id}/configs/{name}"],
  deleteKafkaBrokerConfig: ["DELETE", "/v3/clusters/{cluster_id}/brokers/{broker_id}/configs/{name}"],
  listKafkaClusterConfigs: ["GET", "/v3/clusters/{cluster_id}/broker-configs"],
  updateKafkaClusterConfigs: ["POST", "/v3/clusters/{cluster_id}/broker-configs:alter"],
  getKafkaClusterConfig: ["GET", "/v3/clusters/{cluster_id}/broker-configs/{name}"],
  updateKafkaClusterConfig: ["PUT", "/v3/clusters/{cluster_id}/broker-configs/{name}"],
  deleteKafkaClusterConfig: ["DELETE", "/v3/clusters/{cluster_id}/broker-configs/{name}"],
  listKafkaAllTopicConfigs: ["GET", "/v3/clusters/{cluster_id}/topics/-/configs"],
  listKafkaDefaultTopicConfigs: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/default-configs"],
  listKafkaAllBrokerConfigs: ["GET", "/v3/clusters/{cluster_id}/brokers/-/configs"],
  listKafkaConsumerGroups: ["GET", "/v3/clusters/{cluster_id}/consumer-groups"],
  getKafkaConsumerGroup: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}"],
  deleteGroup: ["DELETE", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}"],
  listKafkaConsumers: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/consumers"],
  getKafkaConsumer: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/consumers/{consumer_id}"],
  listKafkaConsumerAssignment: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/consumers/{consumer_id}/assignments"],
  getKafkaConsumerAssignment: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/consumers/{consumer_id}/assignments/{topic_name}/partitions/{partition_id}"],
  getKafkaConsumerGroupLagSummary: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/lag-summary"],
  listKafkaConsumerLags: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/lags"],
  getKafkaConsumerLag: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/lags/{topic_name}/partitions/{partition_id}"],
  getKafkaAcls: ["GET", "/v3/clusters/{cluster_id}/acls"],
  createKafkaAcls: ["POST", "/v3/clusters/{cluster_id}/acls"],
  deleteKafkaAcls: ["DELETE", "/v3/clusters/{cluster_id}/acls"],
  batchCreateKafkaAcls: ["POST", "/v3/clusters/{cluster_id}/acls:batch"],
  getSession: ["GET", "/v3/session"],
  signIn: ["POST", "/v3/session"],
  signOut: ["DELETE", "/v3/session"],
  searchRecords: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/records:search"],
  exportRecords: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/records:export"],
  tailRecords: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/records:tail"],
  getRecord: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/records/{offset}"],
  downloadRecord: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/partitions/{partition_id}/records/{offset}/{part}"],
  checkFilter: ["GET", "/v3/clusters/{cluster_id}/filters:check"],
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
  search: ["GET", "/v3/clusters/{cluster_id}/search"],
  getOverview: ["GET", "/v3/clusters/{cluster_id}/overview"],
  watchChanges: ["GET", "/v3/clusters/{cluster_id}/events"],
  listChanges: ["GET", "/v3/clusters/{cluster_id}/history"],
  getTimeline: ["GET", "/v3/clusters/{cluster_id}/timeline"],
  getClusterMoment: ["GET", "/v3/clusters/{cluster_id}/moment"],
  getTopicMoment: ["GET", "/v3/clusters/{cluster_id}/topics/{topic_name}/moment"],
  getGroupMoment: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/moment"],
  getSeries: ["GET", "/v3/clusters/{cluster_id}/series"],
  explainGroup: ["GET", "/v3/clusters/{cluster_id}/consumer-groups/{consumer_group_id}/explanation"],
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
  getOpenApiDocument: ["GET", "/v3/openapi.json"],
  browseApi: ["GET", "/v3/docs"],
} as const;
