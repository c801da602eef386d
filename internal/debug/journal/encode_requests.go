package journal

import (
	"slices"

	"kstate/model"
)

// This file encodes the controller's requests to brokers, and their responses. A response doesn't
// repeat its request. Instead, it has the record number of the Send step.

// maxRequestEntries is how many partitions of a request are recorded. The others can be worked out
// from the earlier records.
const maxRequestEntries = 100

// sendFields encodes a request's header and the text of its first maxRequestEntries partitions.
func (e *encoder) sendFields(send *model.Send) {
	var header model.RequestHeader
	var entryText func(i int) string
	switch request := send.Request.(type) {
	case *model.LeaderAndIsrRequest:
		header = request.RequestHeader
		entryText = func(i int) string { return request.Entries[i].String() }
	case *model.UpdateMetadataRequest:
		header = request.RequestHeader
		entryText = func(i int) string { return request.Entries[i].String() }
	case *model.StopReplicaRequest:
		header = request.RequestHeader
		entryText = func(i int) string { return request.Entries[i].String() }
	}

	e.intField("broker", int64(send.Broker))
	e.stringField("request", send.Request.Kind().String())
	e.intField("version", int64(header.Version))
	e.intField("controller_epoch", int64(header.ControllerEpoch))
	e.intField("broker_epoch", header.BrokerEpoch)
	e.intField("total", int64(send.Request.Size()))

	e.key("entries")
	e.openArray()
	for i := range min(maxRequestEntries, send.Request.Size()) {
		e.stringElement(entryText(i))
	}
	e.closeArray()
}

// responseFields encodes a broker's response, and stops tracking the request that it answers.
func (e *encoder) responseFields(r *model.Responded) {
	e.intField("broker", int64(r.Broker))
	if sendNumber := e.unanswered.sendNumbers[r.Request]; sendNumber > 0 {
		e.uintField("send", sendNumber)
	}
	e.unanswered.removeThrough(r.Broker, r.Request)

	e.stringField("request", r.Request.Kind().String())
	e.intField("error", int64(r.Response.Error))
	if r.Response.Partitions != nil {
		e.partitionErrorsField(r.Response.Partitions)
	}
}

// partitionErrorsField encodes the error code of each partition in a response. Adjacent partitions
// with the same topic and error share an array of the form [topic, error, partition, ...].
func (e *encoder) partitionErrorsField(partitions []model.PartitionError) {
	e.key("partitions")
	e.openArray()
	for len(partitions) > 0 {
		topic, code := partitions[0].Topic, partitions[0].Error

		e.comma()
		e.openArray()
		e.stringElement(topic)
		e.intElement(int64(code))
		for len(partitions) > 0 && partitions[0].Topic == topic && partitions[0].Error == code {
			e.intElement(int64(partitions[0].Partition))
			partitions = partitions[1:]
		}
		e.closeArray()
	}
	e.closeArray()
}

// unansweredRequests tracks the requests that may still get a response.
type unansweredRequests struct {
	sendNumbers map[model.ControlRequest]uint64  // the record number of each request's Send step
	byBroker    map[int32][]model.ControlRequest // oldest first
}

func newUnansweredRequests() unansweredRequests {
	return unansweredRequests{
		sendNumbers: map[model.ControlRequest]uint64{},
		byBroker:    map[int32][]model.ControlRequest{},
	}
}

func (u *unansweredRequests) add(send *model.Send, recordNumber uint64) {
	u.sendNumbers[send.Request] = recordNumber
	u.byBroker[send.Broker] = append(u.byBroker[send.Broker], send.Request)
}

// removeThrough stops tracking the answered request. A broker responds in order, so it also stops
// tracking the earlier requests to that broker.
func (u *unansweredRequests) removeThrough(broker int32, answered model.ControlRequest) {
	queue := u.byBroker[broker]
	i := slices.Index(queue, answered)
	if i < 0 {
		return
	}

	for _, request := range queue[:i+1] {
		delete(u.sendNumbers, request)
	}
	u.byBroker[broker] = queue[i+1:]
}

func (u *unansweredRequests) removeBroker(broker int32) {
	for _, request := range u.byBroker[broker] {
		delete(u.sendNumbers, request)
	}
	delete(u.byBroker, broker)
}

func (u *unansweredRequests) clear() {
	clear(u.sendNumbers)
	clear(u.byBroker)
}
