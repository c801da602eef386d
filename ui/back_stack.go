package ui

import (
	"slices"

	"kstate/model"
)

// A place records what was on screen when the operator left a view, so that esc can restore it.
type place struct {
	view      view
	zoomed    bool          // the view filled the whole screen
	explained model.Subject // what was being explained, if the view is the Why view

	// undo, if not nil, reverts what the navigation changed in the view that it led to, such as
	// narrowing a list to one topic.
	undo func()
}

// maxPlaces is the capacity of a backStack.
const maxPlaces = 50

// A backStack holds the places that esc returns to, like a browser's history. The zero value is an
// empty stack.
type backStack struct {
	places []place // oldest first
}

func (s *backStack) isEmpty() bool { return len(s.places) == 0 }

// push adds a place, and drops the oldest one if the stack is full.
func (s *backStack) push(p place) {
	if len(s.places) == maxPlaces {
		s.places = slices.Delete(s.places, 0, 1)
	}
	s.places = append(s.places, p)
}

// pop removes and returns the newest place. It returns false if the stack is empty.
func (s *backStack) pop() (place, bool) {
	if s.isEmpty() {
		return place{}, false
	}

	last := len(s.places) - 1
	newest := s.places[last]
	s.places = s.places[:last]
	return newest, true
}

// lastViewExcept returns the most recently left view other than v, or nil if there is none.
func (s *backStack) lastViewExcept(v view) view {
	for _, p := range slices.Backward(s.places) {
		if p.view != v {
			return p.view
		}
	}
	return nil
}
