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

	s := rowSearch{tree: t, text: text, lowerText: strings.ToLower(text)}
	s.findPartitions()
	s.findNamesBelow(Root)
	s.findVariables()

	all := append(s.exact, s.partial...)
	return slices.Clone(all[:min(len(all), maxFound)]), len(all)
}

// A rowSearch collects the results of one call to Tree.Find.
type rowSearch struct {
	tree            *Tree
	text, lowerText string

	exact, partial []string // the IDs of the matching rows
}

func (s *rowSearch) add(id ID, isExact bool) {
	if isExact {
		s.exact = append(s.exact, string(id))
	} else {
		s.partial = append(s.partial, string(id))
	}
}

// findPartitions adds the matching partitions, if the text is a partition name.
func (s *rowSearch) findPartitions() {
	wanted, err := model.ParseTopicPartition(s.lowerText)
	if err != nil {
		return
	}
	for topic := range s.tree.now.view.Topics() {
		id := IDOf(model.PartitionAsSubject(model.TP(topic.Name, wanted.Partition)))
		if strings.HasSuffix(strings.ToLower(topic.Name), wanted.Topic) && s.tree.Has(id) {
			isExact := len(topic.Name) == len(wanted.Topic)
			s.add(id, isExact)
		}
	}
}

// findNamesBelow adds the descendants of parent whose names match. It visits every znode, but goes
// no deeper into the in-memory state than the children of the fields.
func (s *rowSearch) findNamesBelow(parent ID) {
	const fieldDepth = 1
	lastElement := ID(s.lowerText).key()
	isPath := lastElement != s.lowerText

	for _, key := range keysOf(s.tree.now.children(parent)) {
		id := parent.child(key)
		name := s.tree.Name(id)
		if containsFold(name, lastElement) && (!isPath || matchesPath(id, s.lowerText)) {
			// A topic's own row should come before its rows in sets such as topicsToBeDeleted.
			isExact := name == ID(s.text).key() && id.kind() != memberRow
			s.add(id, isExact)
		}
		if id.IsZnode() || id.Depth() <= fieldDepth {
			s.findNamesBelow(id)
		}
	}
}

// findVariables adds the rows that stand for matching Kafka variables, unless they were found already.
func (s *rowSearch) findVariables() {
	for _, v := range variablesWith(s.text) {
		row := string(v.row)
		if !slices.Contains(s.exact, row) && !slices.Contains(s.partial, row) {
			s.add(v.row, strings.EqualFold(v.name, s.text))
		}
	}
}

// matchesPath reports whether id is a znode whose path contains the lower-case text part, with the
// last slashes of both aligned. For example, "ers/to" matches /brokers/topics but not its children.
func matchesPath(id ID, part string) bool {
	path := strings.ToLower(string(id))
	start := strings.LastIndexByte(path, '/') - strings.LastIndexByte(part, '/')
	return id.IsZnode() && start >= 0 && strings.HasPrefix(path[start:], part)
}
