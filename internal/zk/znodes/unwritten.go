package znodes

import "kstate/model"

// IsUnwritten reports whether the marker for topic's deletion is only a stand-in (see model.UnwrittenMarker).
func (t *Tree) IsUnwritten(topic string) bool {
	marker := t.Find(model.DeleteTopicPath(topic))
	return marker != nil && marker.Version == model.UnwrittenVersion
}

// RemoveUnwritten removes all stand-ins for markers. Any tree that leaves the dashboard needs that, because
// whoever reads it would take them for requests that a controller will carry out.
func (t *Tree) RemoveUnwritten() {
	markers := t.Find(model.DeleteTopicsPath)
	if markers == nil {
		return
	}

	for _, topic := range markers.Names() {
		if t.IsUnwritten(topic) {
			t.Remove(model.DeleteTopicPath(topic))
		}
	}
}
