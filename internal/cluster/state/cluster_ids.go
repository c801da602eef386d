package state

import (
	"encoding/binary"
	"slices"

	"kstate/model"
)

// SharedIDs lists the groups of topics that have the same id, in the order of their names.
func (s *Cluster) SharedIDs() (groups [][]string) {
	fold := func(id model.Uuid) uint64 {
		return binary.LittleEndian.Uint64(id[:8]) ^ binary.LittleEndian.Uint64(id[8:])
	}
	folded := make([]uint64, 0, s.View().TopicCount)
	for t := range s.View().Topics() {
		if !t.ID.IsZero() {
			folded = append(folded, fold(t.ID))
		}
	}
	slices.Sort(folded)
	if n := len(folded); len(slices.Compact(folded)) == n { // as nearly always; a map of all ids costs much more
		return nil
	}
	byID := map[model.Uuid][]string{}
	for t := range s.View().Topics() {
		byID[t.ID] = append(byID[t.ID], t.Name)
	}
	for id, names := range byID {
		if !id.IsZero() && len(names) > 1 {
			groups = append(groups, names)
		}
	}
	slices.SortFunc(groups, slices.Compare)
	return groups
}
