package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

const (
	// firstListenerNotFound is the first version of Metadata that may report LISTENER_NOT_FOUND.
	firstListenerNotFound = 6
	// firstMetadataByID is the first version of Metadata in which a topic may be requested by ID, and
	// its name may be null.
	firstMetadataByID = 12
)

// metadataAPI responds like a broker that has received all of the controller's UpdateMetadata
// requests. Such a broker knows the partitions that have had a leader, in topics that aren't being
// deleted. Topics are never created automatically. Kafka: KafkaApis.handleTopicMetadataRequest,
// ZkMetadataCache.
func metadataAPI() api {
	return localAPI(upToVersion(12), metadataResponse)
}

func metadataResponse(c *call, q *kmsg.MetadataRequest) kmsg.Response {
	out := q.ResponseKind().(*kmsg.MetadataResponse)
	if !validMetadataRequest(q) {
		for i := range q.Topics {
			out.Topics = append(out.Topics, invalidRequestEntry(&q.Topics[i]))
		}
		return out
	}

	cluster := c.cluster
	m := metadataBuilder{call: c, cluster: &cluster, version: q.Version, listedBrokers: map[int32]bool{}}
	for _, n := range cluster.nodes(c.conn.listener) {
		b := kmsg.NewMetadataResponseBroker()
		b.NodeID = n.id
		b.Host = n.host
		b.Port = n.port
		b.Rack = n.rack
		out.Brokers = append(out.Brokers, b)
		m.listedBrokers[n.id] = true
	}

	if cluster.ClusterID != "" {
		out.ClusterID = &cluster.ClusterID
	}
	out.ControllerID = cluster.ControllerID
	out.Topics = m.requestedTopics(q)
	m.addAuthorizedOperations(q, out)
	return out
}

// validMetadataRequest reports whether q identifies its topics in a way that its version allows.
func validMetadataRequest(q *kmsg.MetadataRequest) bool {
	if q.Version >= firstMetadataByID {
		return true
	}
	return !slices.ContainsFunc(q.Topics, func(t kmsg.MetadataRequestTopic) bool {
		return t.Topic == nil || hasTopicID(t)
	})
}

func hasTopicID(t kmsg.MetadataRequestTopic) bool { return !model.Uuid(t.TopicID).IsZero() }

// requestedName returns t's name, or "" if the name is null.
func requestedName(t *kmsg.MetadataRequestTopic) string {
	if t.Topic == nil {
		return ""
	}
	return *t.Topic
}

func invalidRequestEntry(q *kmsg.MetadataRequestTopic) kmsg.MetadataResponseTopic {
	name := requestedName(q)
	t := kmsg.NewMetadataResponseTopic()
	t.Topic = &name
	t.TopicID = q.TopicID
	t.ErrorCode = int16(model.ErrInvalidRequest)
	return t
}

// A metadataBuilder builds the topics of one Metadata response.
type metadataBuilder struct {
	call          *call
	cluster       *Cluster
	version       int16
	listedBrokers map[int32]bool // the brokers in the response, which have an endpoint that the client can use
}

// requestedTopics returns an entry for each distinct topic that q requests.
func (m *metadataBuilder) requestedTopics(q *kmsg.MetadataRequest) []kmsg.MetadataResponseTopic {
	// A null list means all topics. Version 0 has no null, and uses an empty list instead.
	if q.Topics == nil || (q.Version == 0 && len(q.Topics) == 0) {
		return m.allTopics()
	}
	if slices.ContainsFunc(q.Topics, hasTopicID) {
		return m.topicsByID(q.Topics)
	}

	var out []kmsg.MetadataResponseTopic
	seen := map[string]bool{}
	for i := range q.Topics {
		name := requestedName(&q.Topics[i])
		if !seen[name] {
			seen[name] = true
			out = append(out, m.topicByName(name))
		}
	}
	return out
}

// allTopics returns the topics that the client may describe.
func (m *metadataBuilder) allTopics() []kmsg.MetadataResponseTopic {
	var out []kmsg.MetadataResponseTopic
	for t := range m.cluster.View.Topics() {
		if !m.call.allowedOnTopic(security.Describe, t.Name) {
			continue
		}
		if entry, ok := m.knownTopicEntry(t); ok {
			out = append(out, entry)
		}
	}
	return out
}

func (m *metadataBuilder) topicByName(name string) kmsg.MetadataResponseTopic {
	// The permission is checked first, so that the response doesn't reveal whether the topic exists.
	if !m.call.allowedOnTopic(security.Describe, name) {
		t := kmsg.NewMetadataResponseTopic()
		t.Topic = &name
		t.ErrorCode = int16(model.ErrTopicAuthorizationFailed)
		return t
	}
	if t, ok := m.knownTopicEntry(m.cluster.View.Topic(name)); ok {
		return t
	}

	t := kmsg.NewMetadataResponseTopic()
	t.Topic = &name
	t.IsInternal = model.IsInternalTopic(name)
	t.ErrorCode = int16(model.ErrUnknownTopicOrPartition)
	if model.ValidateTopicName(name) != nil {
		t.ErrorCode = int16(model.ErrInvalidTopicException)
	}
	return t
}

// topicsByID returns an entry for each distinct ID in requested. It ignores all topic names.
func (m *metadataBuilder) topicsByID(requested []kmsg.MetadataRequestTopic) []kmsg.MetadataResponseTopic {
	byID := map[model.Uuid]*model.Topic{}
	for t := range m.cluster.View.Topics() {
		byID[t.ID] = t
	}

	var out []kmsg.MetadataResponseTopic
	seen := map[model.Uuid]bool{}
	for i := range requested {
		id := model.Uuid(requested[i].TopicID)
		if id.IsZero() || seen[id] {
			continue
		}
		seen[id] = true

		t, ok := m.knownTopicEntry(byID[id])
		code := model.ErrUnknownTopicID
		if ok && !m.call.allowedOnTopic(security.Describe, *t.Topic) { // IDs are not secret, but names are
			ok, code = false, model.ErrTopicAuthorizationFailed
		}
		if !ok {
			t = m.namelessErrorEntry(id, code)
		}
		out = append(out, t)
	}
	return out
}

// namelessErrorEntry returns an entry that has an ID and an error, but no name.
func (m *metadataBuilder) namelessErrorEntry(id model.Uuid, code model.KafkaError) kmsg.MetadataResponseTopic {
	t := kmsg.NewMetadataResponseTopic()
	t.TopicID = id
	t.ErrorCode = int16(code)
	if m.version < firstMetadataByID {
		t.Topic = new(string) // the name must not be null
	}
	return t
}

// knownTopicEntry returns t's entry. It returns false if t is nil, or if brokers wouldn't know the
// topic.
func (m *metadataBuilder) knownTopicEntry(t *model.Topic) (kmsg.MetadataResponseTopic, bool) {
	out := kmsg.NewMetadataResponseTopic()
	if t == nil || !t.Known || m.cluster.View.IsQueued(t.Name) {
		return out, false
	}

	name := t.Name
	out.Topic = &name
	out.TopicID = t.ID
	out.IsInternal = model.IsInternalTopic(name)
	for n, p := range t.Partitions() {
		if p.Leadership != nil {
			out.Partitions = append(out.Partitions, m.partitionEntry(model.TP(name, n), p))
		}
	}
	return out, len(out.Partitions) > 0
}

// partitionEntry returns the entry for p, which must have a Leadership.
// Kafka: ZkMetadataCache.getPartitionMetadata.
func (m *metadataBuilder) partitionEntry(tp model.TopicPartition, p *model.Partition) kmsg.MetadataResponseTopicPartition {
	l := p.Leadership
	replicas := p.Assignment.Replicas

	out := kmsg.NewMetadataResponseTopicPartition()
	out.Partition = tp.Partition
	out.Leader = l.Leader
	out.LeaderEpoch = l.LeaderEpoch
	out.Replicas = replicas
	out.ISR = l.ISR
	if m.version == 0 { // this version may mention only the brokers that it lists
		out.Replicas = m.onlyListed(replicas)
		out.ISR = m.onlyListed(l.ISR)
	}

	const includeShuttingDown = false
	for _, id := range replicas {
		if !m.cluster.View.IsReplicaOnline(id, tp, includeShuttingDown) {
			out.OfflineReplicas = append(out.OfflineReplicas, id)
		}
	}

	switch {
	case !m.listedBrokers[l.Leader]:
		out.Leader = model.NoLeader
		out.ErrorCode = int16(errLeaderNotAvailable)
		if m.version >= firstListenerNotFound && m.isRegistered(l.Leader) {
			// The leader is alive, but has no endpoint on the client's listener.
			out.ErrorCode = int16(errListenerNotFound)
		}
	case len(out.Replicas) < len(replicas) || len(out.ISR) < len(l.ISR):
		out.ErrorCode = int16(errReplicaNotAvailable)
	}
	return out
}

func (m *metadataBuilder) onlyListed(ids []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return !m.listedBrokers[id] })
}

func (m *metadataBuilder) isRegistered(id int32) bool {
	return slices.ContainsFunc(m.cluster.brokers(), func(b model.Broker) bool { return b.ID == id })
}

// addAuthorizedOperations adds the client's permissions on the cluster and on each topic, if q
// requests them. Only versions up to 10 can request those on the cluster.
func (m *metadataBuilder) addAuthorizedOperations(q *kmsg.MetadataRequest, out *kmsg.MetadataResponse) {
	if q.IncludeClusterAuthorizedOperations {
		out.AuthorizedOperations = 0 // kmsg's default means "not requested"
		if m.call.allowedOnCluster(security.Describe) {
			out.AuthorizedOperations = m.call.authorizedOperations(security.Cluster, security.ClusterName)
		}
	}

	if !q.IncludeTopicAuthorizedOperations {
		return
	}
	for i := range out.Topics {
		t := &out.Topics[i]
		denied := t.ErrorCode == int16(model.ErrTopicAuthorizationFailed)
		if !denied && t.Topic != nil && len(t.Partitions) > 0 {
			t.AuthorizedOperations = m.call.authorizedOperations(security.Topic, *t.Topic)
		}
	}
}
