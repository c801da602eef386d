package znodes

import "kstate/model/znode"

// IsUnwritten reports whether the marker for topic's deletion is only a stand-in (see znode.UnwrittenMarker).
func (t *Tree) IsUnwritten(topic string) bool {
	marker := t.Find(znode.DeleteTopicPath(topic))
	return marker != nil && marker.Version == znode.UnwrittenVersion
}

// RemoveUnwritten removes all stand-ins for markers. Any tree that leaves the dashboard needs that, because
// whoever reads it would take them for requests that a controller will carry out.
func (t *Tree) RemoveUnwritten() {
	markers := t.Find(znode.DeleteTopicsPath)
	if markers == nil {
		return
	}

	for _, topic := range markers.Names() {
		if t.IsUnwritten(topic) {
			t.Remove(znode.DeleteTopicPath(topic))
		}
	}
}
