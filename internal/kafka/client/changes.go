package client

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file has the requests with which a Client changes a cluster: leader elections and
// reassignments. Both go through sendOnce, so that they are executed at most once.

// responseGrace is how much longer the client waits than the timeout that it gives the controller. A
// controller that uses up that timeout responds only afterwards.
const responseGrace = 5 * time.Second

// A Refusal is the error returned when the controller rejects a request as a whole.
type Refusal struct {
	Request string
	Code    model.KafkaError
	Message string
}

// Unauthorized reports whether the request was rejected because the client isn't authorized to send it.
func (e *Refusal) Unauthorized() bool { return e.Code == model.ErrClusterAuthorizationFailed }

const permissionDeniedFormat = "%s: permission denied (%s), so nothing was changed: the user in --command-config needs Alter on the cluster"

func (e *Refusal) Error() string {
	if e.Unauthorized() { // the broker's message is a dump of the request
		return fmt.Sprintf(permissionDeniedFormat, e.Request, e.Code)
	}
	if e.Message == "" {
		return fmt.Sprintf("%s: the controller answers %s", e.Request, e.Code)
	}
	return fmt.Sprintf("%s: the controller answers %s: %s", e.Request, e.Code, e.Message)
}

// ElectLeaders requests leader elections and returns a result for each partition. The controller
// waits up to timeout for the new leaders to appear in its metadata. A partition that takes longer is
// reported as REQUEST_TIMED_OUT, even if its election succeeded.
func (c *Client) ElectLeaders(ctx context.Context, kind model.ElectionType, partitions []model.TopicPartition, timeout time.Duration) ([]model.ElectionResult, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout+responseGrace)
	defer cancel()

	req := kmsg.NewPtrElectLeadersRequest()
	req.TimeoutMillis = int32(timeout.Milliseconds())
	req.Topics = electionTopics(partitions)
	if kind == model.UncleanElection {
		req.ElectionType = int8(model.UncleanElection)
	}

	answer, err := c.sendOnce(ctx, req)
	if err != nil {
		return nil, c.wrapError("ElectLeaders", err)
	}
	resp := answer.(*kmsg.ElectLeadersResponse)
	if resp.ErrorCode != 0 {
		return nil, &Refusal{Request: "ElectLeaders", Code: model.KafkaError(resp.ErrorCode)}
	}

	var results []model.ElectionResult
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			results = append(results, model.ElectionResult{
				TopicPartition: model.TP(t.Topic, p.Partition),
				Error:          model.KafkaError(p.ErrorCode),
				Why:            stringOrEmpty(p.ErrorMessage),
			})
		}
	}
	return results, nil
}

// electionTopics groups partitions by topic, in the order in which the topics first appear.
func electionTopics(partitions []model.TopicPartition) []kmsg.ElectLeadersRequestTopic {
	var topics []kmsg.ElectLeadersRequestTopic
	topicIndex := map[string]int{}
	for _, tp := range partitions {
		i, known := topicIndex[tp.Topic]
		if !known {
			i = len(topics)
			topicIndex[tp.Topic] = i
			t := kmsg.NewElectLeadersRequestTopic()
			t.Topic = tp.Topic
			topics = append(topics, t)
		}
		topics[i].Partitions = append(topics[i].Partitions, tp.Partition)
	}
	return topics
}

// A ReassignResult is the controller's response to one partition's reassignment.
type ReassignResult struct {
	model.TopicPartition
	Error   model.KafkaError
	Message string
}

// Reassign starts, replaces or cancels reassignments and returns a result for each partition. A
// successful result means only that the controller accepted the change, which may still be in progress.
func (c *Client) Reassign(ctx context.Context, targets []model.ReassignmentTarget, timeout time.Duration) ([]ReassignResult, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout+responseGrace)
	defer cancel()

	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.TimeoutMillis = int32(timeout.Milliseconds())
	req.Topics = reassignmentTopics(targets)

	answer, err := c.sendOnce(ctx, req)
	if err != nil {
		return nil, c.wrapError("AlterPartitionReassignments", err)
	}
	resp := answer.(*kmsg.AlterPartitionAssignmentsResponse)
	if resp.ErrorCode != 0 {
		return nil, &Refusal{
			Request: "AlterPartitionReassignments",
			Code:    model.KafkaError(resp.ErrorCode),
			Message: stringOrEmpty(resp.ErrorMessage),
		}
	}

	var results []ReassignResult
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			results = append(results, ReassignResult{
				TopicPartition: model.TP(t.Topic, p.Partition),
				Error:          model.KafkaError(p.ErrorCode),
				Message:        stringOrEmpty(p.ErrorMessage),
			})
		}
	}
	return results, nil
}

// reassignmentTopics groups targets by topic, in the order in which the topics first appear.
func reassignmentTopics(targets []model.ReassignmentTarget) []kmsg.AlterPartitionAssignmentsRequestTopic {
	var topics []kmsg.AlterPartitionAssignmentsRequestTopic
	topicIndex := map[string]int{}
	for _, target := range targets {
		i, known := topicIndex[target.Topic]
		if !known {
			i = len(topics)
			topicIndex[target.Topic] = i
			t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
			t.Topic = target.Topic
			topics = append(topics, t)
		}

		p := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
		p.Partition = target.Partition
		if !target.Cancel { // a null replica list cancels the reassignment
			p.Replicas = target.Target
		}
		topics[i].Partitions = append(topics[i].Partitions, p)
	}
	return topics
}

func stringOrEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
