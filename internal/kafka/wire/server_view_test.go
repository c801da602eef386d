package wire

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// The server holds back the response to a topic change until its view of the cluster shows the
// change, so that the client's next Metadata request finds it. These tests use the rig in
// server_helpers_test.go. The number passed to send is the request's version.

func TestTopicChangeResponseWaitsForView(t *testing.T) {
	var view atomic.Pointer[model.View]
	view.Store(newViewWithTopic("other", 1))
	server := startServer(t, func(o *ServerOptions) {
		o.Cluster = func() Cluster { return Cluster{View: view.Load()} }
		o.ViewTimeout = time.Hour
	})

	createPartitions := kmsg.NewPtrCreatePartitionsRequest()
	createPartitions.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: "a", Count: 3}}

	// Each step starts from the view that the previous one left.
	steps := []struct {
		request   kmsg.Request
		response  model.Response
		viewAfter *model.View
	}{
		{
			request:   newCreateTopicsRequest("a"),
			response:  &model.CreateTopicsResponse{Topics: []model.CreatedTopic{{Topic: "a", Partitions: 2}}},
			viewAfter: newViewWithTopic("a", 2),
		},
		{
			request:   createPartitions,
			response:  &model.CreatePartitionsResponse{Topics: []model.TopicResult{{Topic: "a"}}},
			viewAfter: newViewWithTopic("a", 3),
		},
		{
			request:   kmsg.NewPtrDeleteTopicsRequest(),
			response:  &model.DeleteTopicsResponse{Topics: []model.DeletedTopic{{TopicOrID: model.TopicOrID{Topic: "a"}}}},
			viewAfter: newViewWithTopic("other", 1),
		},
	}
	for _, step := range steps {
		client := server.connect(t)
		sent := client.send(step.request, 3)
		server.replyToNext(t, step.response)

		// A view without the change doesn't release the response.
		server.ViewChanged()
		if got := server.heldCount(); got != 1 {
			t.Errorf("%T: %d responses are held, want 1", step.response, got)
		}

		view.Store(step.viewAfter)
		server.ViewChanged()
		receive[kmsg.Response](client, sent)
	}
}

// In these cases, the response must arrive although the view never shows the topic.
func TestCreateTopicsResponseIsSentWithoutView(t *testing.T) {
	created := model.CreatedTopic{Topic: "a", Partitions: 2}
	rejected := model.CreatedTopic{Topic: "a", Error: model.ErrInvalidConfig}
	tests := []struct {
		name         string
		validateOnly bool
		result       model.CreatedTopic
		viewTimeout  time.Duration
	}{
		{name: "only validated", validateOnly: true, result: created, viewTimeout: time.Hour},
		{name: "rejected", result: rejected, viewTimeout: time.Hour},
		{name: "view timeout", result: created, viewTimeout: time.Nanosecond},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			view := newViewWithTopic("other", 1)
			server := startServer(t, func(o *ServerOptions) {
				o.Cluster = func() Cluster { return Cluster{View: view} }
				o.ViewTimeout = tt.viewTimeout
			})
			client := server.connect(t)
			request := newCreateTopicsRequest("a")
			request.ValidateOnly = tt.validateOnly

			sent := client.send(request, 3)
			server.replyToNext(t, &model.CreateTopicsResponse{Topics: []model.CreatedTopic{tt.result}})

			receive[*kmsg.CreateTopicsResponse](client, sent)
		})
	}
}

func newCreateTopicsRequest(names ...string) *kmsg.CreateTopicsRequest {
	request := kmsg.NewPtrCreateTopicsRequest()
	for _, name := range names {
		request.Topics = append(request.Topics, kmsg.CreateTopicsRequestTopic{Topic: name})
	}
	return request
}

// newViewWithTopic returns a cluster of one broker and one topic.
func newViewWithTopic(topic string, partitions int32) *model.View {
	c := model.NewCluster()
	c.PutBroker(brokerWithID(1))
	c.AddTopic(topic)
	for partition := range partitions {
		tp := model.TP(topic, partition)
		c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1}})
		c.PutLeadership(tp, newLeadership(model.LeaderAndIsr{Leader: 1, ISR: []int32{1}}))
	}
	return c.Freeze()
}

// heldCount returns the number of responses that wait for the view.
func (s *Server) heldCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.held)
}
