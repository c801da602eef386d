package state

import (
	"slices"

	"kstate/model"
)

// SharedIDs returns the groups of topics that share a topic ID, sorted by name.
func (s *Cluster) SharedIDs() (groups [][]string) {
	byID := map[model.Uuid][]string{}
	for t := range s.View().Topics() {
		byID[t.ID] = append(byID[t.ID], t.Name)
	}

	// Topics without an ID all have the zero value, which is not a conflict.
	for id, names := range byID {
		if !id.IsZero() && len(names) > 1 {
			groups = append(groups, names)
		}
	}
	slices.SortFunc(groups, slices.Compare)
	return groups
}
