package broker

import (
	"bufio"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A controller sends nearly the same UpdateMetadata request to every broker, and the request can be
// huge. To store and decode it only once, this file splits each such request into two parts:
//
//   - The prefix differs between brokers. It has the header, the controller's ID and epoch, and the
//     broker epoch.
//   - The rest is read in chunks, which are looked up in a trie that the cluster's brokers share.
//
// Requests with the same rest end at the same chunk, which caches the decoded request. Each broker
// still reads the request from its own connection, and only identical bytes are shared.

const (
	// chunkBytes is the size of a full chunk, and of a connection's read buffer.
	chunkBytes = 32 << 10
	// maxPrefixBytes limits the prefix. A request with a longer one is not shared.
	maxPrefixBytes = 256
	// sharingPeriod is how long the tries are kept, on the cluster's clock.
	sharingPeriod = time.Second

	brokerEpochBytes = 8

	// The versions of UpdateMetadata that added a field to the prefix.
	brokerEpochVersion = 5
	kraftFlagVersion   = 8
)

// An encodedRequest is a request that has been read from a connection but not yet decoded.
type encodedRequest struct {
	frame     []byte // without the length; of a shared request, only the prefix
	lastChunk *chunk // the end of a shared request; nil if the request is not shared
}

// A chunk is a node in a trie. The path from the root to a chunk spells the rest of a request.
type chunk struct {
	data     string // empty in a root
	parent   *chunk
	children map[string]*chunk // by their data

	// The result of decoding the request that ends with this chunk.
	decodeOnce sync.Once
	decoded    *metadataUpdate
	err        error
}

// An updateDeduplicator holds the tries of the UpdateMetadata requests that a cluster's brokers have
// recently received.
type updateDeduplicator struct {
	clock Clock

	mu    sync.Mutex // also guards the children of each chunk
	roots map[trieKey]*chunk
}

// A trieKey selects a trie. Requests are shared only if they have the same key.
type trieKey struct {
	version    int16
	controller string // the encoded fields that describe the controller
	restBytes  int
}

// read reads the next request of any type. The buffer of in must hold at least chunkBytes.
func (d *updateDeduplicator) read(in *bufio.Reader) (encodedRequest, error) {
	prefix, key, ok := peekUpdatePrefix(in)
	if !ok {
		frame, err := readFrame(in, maxRequestBytes)
		return encodedRequest{frame: frame}, err
	}

	// Discard can't fail here, because it skips bytes that Peek has buffered.
	frame := slices.Clone(prefix[lengthBytes:])
	_, _ = in.Discard(len(prefix))

	node := d.root(key)
	for left := key.restBytes; left > 0; left -= chunkBytes {
		data, err := in.Peek(min(left, chunkBytes))
		if err != nil {
			return encodedRequest{}, unexpectedEOF(err)
		}
		node = d.child(node, data)
		_, _ = in.Discard(len(data))
	}
	return encodedRequest{frame: frame, lastChunk: node}, nil
}

// peekUpdatePrefix returns the prefix of the next frame, including its length, without consuming
// it. ok is false unless the frame is an UpdateMetadata request that can be shared.
//
// Kafka: UpdateMetadataRequest.json.
func peekUpdatePrefix(in *bufio.Reader) (prefix []byte, key trieKey, ok bool) {
	length, err := in.Peek(lengthBytes)
	if err != nil {
		return nil, trieKey{}, false
	}
	size := int(int32(binary.BigEndian.Uint32(length)))
	if size < 0 || size > maxRequestBytes {
		return nil, trieKey{}, false
	}

	peeked, err := in.Peek(lengthBytes + min(size, maxPrefixBytes))
	if err != nil {
		return nil, trieKey{}, false
	}
	h, body, err := parseHeader(peeked[lengthBytes:])
	if err != nil || h.key != keyUpdateMetadata {
		return nil, trieKey{}, false
	}

	// The body starts with the fields that describe the controller, followed by the broker epoch.
	controllerBytes := 8 // its ID and its epoch
	if h.version >= kraftFlagVersion {
		controllerBytes++ // whether it is a KRaft controller
	}
	fieldBytes := controllerBytes
	if h.version >= brokerEpochVersion {
		fieldBytes += brokerEpochBytes
	}
	if len(body) < fieldBytes {
		return nil, trieKey{}, false
	}

	bodyStart := len(peeked) - len(body)
	prefix = peeked[:bodyStart+fieldBytes]
	key = trieKey{
		version:    h.version,
		controller: string(body[:controllerBytes]),
		restBytes:  lengthBytes + size - len(prefix),
	}
	return prefix, key, true
}

// root returns the root of the trie for key, creating it if necessary.
func (d *updateDeduplicator) root(key trieKey) *chunk {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.roots == nil {
		d.roots = map[trieKey]*chunk{}
		d.clock.AfterFunc(sharingPeriod, d.clear)
	}
	if d.roots[key] == nil {
		d.roots[key] = &chunk{}
	}
	return d.roots[key]
}

// child returns the child of parent that has the given data, creating it if necessary.
func (d *updateDeduplicator) child(parent *chunk, data []byte) *chunk {
	d.mu.Lock()
	defer d.mu.Unlock()
	if existing := parent.children[string(data)]; existing != nil {
		return existing
	}

	if parent.children == nil {
		parent.children = map[string]*chunk{}
	}
	child := &chunk{data: string(data), parent: parent}
	parent.children[child.data] = child
	return child
}

func (d *updateDeduplicator) clear() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.roots = nil
}

// decode decodes the request, given the results of parseHeader for e.frame. If the request is
// shared, it also returns the metadataUpdate that the brokers have in common.
func (e encodedRequest) decode(h header, body []byte) (req kmsg.Request, shared *metadataUpdate, err error) {
	last := e.lastChunk
	if last == nil {
		req, err = parseBody(h, body)
		return req, nil, err
	}

	last.decodeOnce.Do(func() { last.decoded, last.err = last.decodeUpdate(h, body) })
	if last.err != nil {
		return nil, nil, last.err
	}

	// The cached request may have another broker's epoch. This broker's is at the end of the prefix.
	own := *last.decoded.request
	if h.version >= brokerEpochVersion {
		own.BrokerEpoch = int64(binary.BigEndian.Uint64(body[len(body)-brokerEpochBytes:]))
	}
	return &own, last.decoded, nil
}

// decodeUpdate decodes the request whose body starts with bodyPrefix and ends with c.
func (c *chunk) decodeUpdate(h header, bodyPrefix []byte) (*metadataUpdate, error) {
	var path []*chunk
	restBytes := 0
	for node := c; node != nil; node = node.parent {
		path = append(path, node)
		restBytes += len(node.data)
	}

	body := slices.Grow(slices.Clip(bodyPrefix), restBytes)
	for _, node := range slices.Backward(path) {
		body = append(body, node.data...)
	}

	req, err := parseBody(h, body)
	if err != nil {
		return nil, err
	}
	return newMetadataUpdate(req.(*kmsg.UpdateMetadataRequest)), nil
}
