package replay

import (
	"slices"
	"strconv"
	"strings"

	"kstate/internal/zk/znodes"
)

// maskedText replaces text that could contain any name.
const maskedText = "masked"

// A masker prepares the contents of a bundle for sharing. It removes secrets, and on request it also
// replaces host and topic names with aliases such as "host1" and "topic2". It doesn't search text
// for names. Instead, it decodes and re-encodes the data, and discards anything that it can't decode.
type masker struct {
	// Each of these is nil if that kind of name is to be kept.
	hosts     aliases // also used for racks
	listeners aliases
	topics    aliases

	// The bundle's snapshot before and after masking, or nil until reuseMaskedZnodes is called. These
	// serve as a cache: most of the snapshot's znodes appear in the history too, and masking their
	// data again would take much longer than looking it up.
	originalTree, maskedTree *znodes.Tree
}

// newMasker returns a masker that replaces the given kinds of names, which may be "hosts" and "topics".
func newMasker(kinds []string) *masker {
	m := &masker{}
	if slices.Contains(kinds, "hosts") {
		m.hosts = aliases{}
		m.listeners = aliases{}
	}
	if slices.Contains(kinds, "topics") {
		m.topics = aliases{}
	}
	return m
}

// masksNames reports whether m replaces any kind of name, as opposed to just removing secrets.
func (m *masker) masksNames() bool { return m.hosts != nil || m.topics != nil }

func (m *masker) maskTopic(name string) string { return m.topics.aliasFor("topic", name) }
func (m *masker) maskHost(name string) string  { return m.hosts.aliasFor("host", name) }
func (m *masker) maskRack(name string) string  { return m.hosts.aliasFor("rack", name) }

// maskListener returns the alias for a listener name, because a custom name may identify a site.
// Standard protocol names such as SASL_SSL are returned unchanged.
func (m *masker) maskListener(name string) string {
	if protocol := strings.TrimPrefix(name, "SASL_"); protocol == "PLAINTEXT" || protocol == "SSL" {
		return name
	}
	return m.listeners.aliasFor("LISTENER", name)
}

// aliases maps real names to their aliases. A nil map leaves all names unchanged.
type aliases map[string]string

// aliasFor returns the alias for name. A new name is assigned the prefix plus the next number.
// Kafka's internal topics keep their names.
func (a aliases) aliasFor(prefix, name string) string {
	isInternalTopic := name == "__consumer_offsets" || name == "__transaction_state"
	if a == nil || name == "" || isInternalTopic {
		return name
	}

	if a[name] == "" {
		a[name] = prefix + strconv.Itoa(len(a)+1)
	}
	return a[name]
}
