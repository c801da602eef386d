package statetree

import (
	"slices"
	"strings"

	"kstate/model"
)

const maxFound = 1000

// Find searches for rows whose names contain the given text, ignoring case. It returns the IDs of
// up to maxFound rows, with exact matches first. It also returns the total number of matches.
//
// Some kinds of text are handled specially:
//   - Text with slashes is matched against znode paths. Its last element must match the start of
//     the znode's name.
//   - A partition name such as "orders-0" matches partition 0 of every topic whose name ends in "orders".
//   - The name of a Kafka variable that has no row of its own matches the most closely related row.
func (t *Tree) Find(text string) (rows []string, matches int) {
	text = strings.TrimRight(unqualified(text), "/")
	if text == "" {
		return []string{string(ZooKeeper)}, 1
	}
	var exact, partial []string
	add := func(id ID, isExact bool) {
		if isExact {
			exact = append(exact, string(id))
		} else {
			partial = append(partial, string(id))
		}
	}
	lower := strings.ToLower(text)
	if tp, err := model.ParseTopicPartition(lower); err == nil {
		for topic := range t.now.view.Topics() {
			id := IDOf(model.PartitionAsSubject(model.TP(topic.Name, tp.Partition)))
			if strings.HasSuffix(strings.ToLower(topic.Name), tp.Topic) && t.Has(id) {
				add(id, len(topic.Name) == len(tp.Topic))
			}
		}
	}
	last := ID(lower).key()
	var visit func(parent ID)
	visit = func(parent ID) {
		for _, key := range keysOf(t.now.children(parent)) {
			id := parent.child(key)
			name := t.Name(id)
			if containsFold(name, last) && (lower == last || matchesPath(id, lower)) {
				add(id, name == ID(text).key() && id.kind() != memberRow)
			}
			if id.IsZnode() || id.Depth() <= 1 {
				visit(id)
			}
		}
	}
	visit(Root)
	for _, v := range variablesWith(text) {
		if !slices.Contains(exact, string(v.row)) && !slices.Contains(partial, string(v.row)) {
			add(v.row, strings.EqualFold(v.name, text))
		}
	}
	rows = append(exact, partial...)
	return slices.Clone(rows[:min(len(rows), maxFound)]), len(rows)
}

// matchesPath reports whether a znode's path contains a part, in such a way that their last slashes are the same.
func matchesPath(id ID, part string) bool {
	path := strings.ToLower(string(id))
	start := strings.LastIndexByte(path, '/') - strings.LastIndexByte(part, '/')
	return id.IsZnode() && start >= 0 && strings.HasPrefix(path[start:], part)
}
