package wire

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// The cluster has the topic "a" (see server_helpers_test.go).

func withTopicPolicy(class string) func(*ServerOptions) {
	return func(o *ServerOptions) { o.TopicPolicy = func() string { return class } }
}

func TestTopicPolicyRejectsNewTopics(t *testing.T) {
	server := startServer(t, withTopicPolicy("com.example.Policy"), withACLs(t, `
--allow-principal User:ANONYMOUS --operation Create --topic a
--allow-principal User:ANONYMOUS --operation Create --topic new`))

	request := newCreateTopicsRequest("new", "a", "denied")
	got := roundTrip[*kmsg.CreateTopicsResponse](server.connect(t), request, 7).Topics

	checkCode(t, "new topic", got[0].ErrorCode, model.ErrPolicyViolation)
	checkEqual(t, "the reason names the policy", strings.Contains(*got[0].ErrorMessage, "com.example.Policy"), true)
	checkCode(t, "existing topic", got[1].ErrorCode, model.ErrTopicAlreadyExists)
	checkCode(t, "topic without permission", got[2].ErrorCode, topicDenied)
	checkEqual(t, "requests to the controller", len(server.controllerRequests), 0)
}

// The client must go on to the real controller, which can run the policy.
func TestTopicPolicyOnStandbyRedirectsClient(t *testing.T) {
	onStandby := func(o *ServerOptions) { o.Cluster = func() Cluster { return Cluster{} } }
	server := startServer(t, withTopicPolicy("com.example.Policy"), onStandby)

	got := roundTrip[*kmsg.CreateTopicsResponse](server.connect(t), newCreateTopicsRequest("new"), 7).Topics

	checkCode(t, "new topic", got[0].ErrorCode, model.ErrNotController)
}

func TestTopicsAreCreatedWithoutPolicy(t *testing.T) {
	server := startServer(t, withTopicPolicy(""))

	server.connect(t).send(newCreateTopicsRequest("new"), 7)

	checkEqual(t, "topic", server.nextRequest(t).Request.(*model.CreateTopics).Topics[0].Topic, "new")
}
