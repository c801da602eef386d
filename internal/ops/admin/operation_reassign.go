package admin

import (
	"context"
	"fmt"

	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/znode"
)

// Reassign prepares the reassignment of partitions to the replicas in list.
func (a *Administrator) Reassign(list []znode.PartitionReassignment) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.reassignVia(list, via)
	}))
}

// Cancel prepares the cancellation of the reassignments of the partitions in list. No znode can express
// that, so it always takes a request.
func (a *Administrator) Cancel(list []znode.PartitionReassignment) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.ReassignByRequest(ReassignmentEntries(list, true /* cancel */), via)
	}))
}

// prepareReassignment prepares a reassignment or a cancellation. If the plan has an AlterPartitionReassignments
// request, it also sets up the operation to send it.
func (a *Administrator) prepareReassignment(makePlan routedPlanFunc) (*Operation, error) {
	op, err := a.prepareRouted(makePlan)
	if err != nil {
		return nil, err
	}
	if op.plan.batches != nil {
		return op, nil // each batch sends its own request
	}

	if _, ok := op.plan.ControllerRequest.(*model.AlterPartitionReassignments); ok {
		op.useReassignmentRequest()
	}
	return op, nil
}

// useReassignmentRequest sets up op to send its plan's request, which must be an AlterPartitionReassignments.
func (op *Operation) useReassignmentRequest() {
	var response reassignmentResponse
	op.callController = func(ctx context.Context) (string, error) {
		// Read the request only when it is sent: after the recheck, it may have fewer reassignments to cancel.
		request := op.plan.ControllerRequest.(*model.AlterPartitionReassignments)
		results, err := op.admin.alterReassignments(ctx, request.Partitions)
		response = newReassignmentResponse(request, results)
		return response.summary(), err
	}
	op.findRejection = func() *Progress { return response.rejectionProgress() }
}

// A reassignmentResponse sums up the controller's response to an AlterPartitionReassignments request.
type reassignmentResponse struct {
	requestedCount int // the number of partitions in the request
	resultCount    int // the number of partitions in the response
	rejected       []client.ReassignResult
}

func newReassignmentResponse(
	request *model.AlterPartitionReassignments, results []client.ReassignResult,
) reassignmentResponse {
	response := reassignmentResponse{requestedCount: len(request.Partitions), resultCount: len(results)}
	for _, result := range results {
		if result.Error != model.ErrNone {
			response.rejected = append(response.rejected, result)
		}
	}
	return response
}

func (r *reassignmentResponse) summary() string {
	return fmt.Sprintf("%d of %d accepted", r.resultCount-len(r.rejected), r.resultCount)
}

// rejectionProgress returns the final progress of a request with rejected partitions, or nil if there were none.
func (r *reassignmentResponse) rejectionProgress() *Progress {
	if len(r.rejected) == 0 {
		return nil
	}

	first := &r.rejected[0]
	text := fmt.Sprintf("%d of %d rejected, starting with %s: %s %s",
		len(r.rejected), r.requestedCount, first.TopicPartition, first.Error, first.Message)
	if len(r.rejected) == r.requestedCount {
		return &Progress{State: "refused", Result: Refused, Text: text, Rejected: r.rejected}
	}
	return &Progress{State: "partly", Result: PartlyDone, Text: text, Rejected: r.rejected}
}
