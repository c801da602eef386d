package debugger

import (
	"maps"
	"slices"

	"kstate/model"
)

// This file tracks the controller's channels to the brokers and the requests on them, so that a copy of
// the controller can be given brokers that know what the original ones knew.

// A Link describes the controller's channel to a broker and the requests sent over it. A Link is
// kept after the controller resigns, because the broker still remembers what it was sent.
type Link struct {
	Broker model.Broker
	Up     bool

	// What the broker knows is KnownView plus Answered. KnownView is the controller's in-memory state as of the
	// last time the broker had responded to everything, and may be nil.
	KnownView *model.View
	Answered  []model.ControlRequest // the requests that the broker has responded to since then
	Waiting   []model.ControlRequest // the requests that it has yet to respond to, oldest first

	sentCount uint64
	headSince int64 // when Waiting[0] reached the front of the queue
}

// openOrCloseLink updates a broker's Link for step. Either way, its queued requests are discarded.
func (t *ExternalState) openOrCloseLink(step *model.Link) {
	link := t.Links[step.Broker.ID]

	// Start afresh unless this reopens a channel that was used for the same broker epoch.
	if step.Up && (link.sentCount == 0 || link.Broker.Epoch != step.Broker.Epoch) {
		link = Link{Broker: step.Broker}
	}

	link.Up = step.Up
	link.Waiting = nil
	t.Links[step.Broker.ID] = link
}

// addRequest appends a request to its broker's queue.
func (t *ExternalState) addRequest(send *model.Send, at int64) {
	link := t.Links[send.Broker]
	if len(link.Waiting) == 0 {
		link.headSince = at
	}
	link.Waiting = append(link.Waiting, send.Request)
	link.sentCount++
	t.Links[send.Broker] = link
}

// addResponse moves a broker's oldest waiting request to Answered. It ignores a response to any other request.
func (t *ExternalState) addResponse(response *model.Responded, at int64) {
	link := t.Links[response.Broker]
	if len(link.Waiting) == 0 || link.Waiting[0] != response.Request {
		return
	}

	link.Answered = append(link.Answered, response.Request)
	link.Waiting = link.Waiting[1:]
	link.headSince = at
	t.Links[response.Broker] = link
}

// beginEvent records view as the controller's in-memory state at the start of an event, and discards
// what the links no longer need.
func (t *ExternalState) beginEvent(view *model.View) {
	t.viewAtEventStart = view
	for id, link := range t.Links {
		isLive := view.Broker(id) != nil
		switch {
		case link.Up && isLive && len(link.Waiting) == 0:
			// The broker has responded to all its requests, so view already reflects them.
			link.KnownView = view
			link.Answered = nil
			link.Waiting = nil
			t.Links[id] = link
		case !link.Up && view.Epoch > 0:
			// A closed link is kept only while the controller is inactive, with an epoch of 0.
			delete(t.Links, id)
		}
	}
}

// Channels returns the status of the open broker channels for display, sorted by broker ID.
func (t *ExternalState) Channels() []model.Channel {
	var channels []model.Channel
	for _, id := range slices.Sorted(maps.Keys(t.Links)) {
		link := t.Links[id]
		if !link.Up {
			continue
		}

		channel := model.Channel{Broker: id, Connected: true, Depth: len(link.Waiting), Sent: link.sentCount}
		if channel.Depth > 0 {
			channel.Head = link.Waiting[0].String()
			channel.HeadSince = link.headSince
		}
		channels = append(channels, channel)
	}
	return channels
}
