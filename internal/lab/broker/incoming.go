package broker

import (
	"bufio"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// chunkBytes is the size of a connection's buffer, and of the pieces in which requests are compared.
	chunkBytes = 32 << 10
	// headBytes is where the broker epoch of an UpdateMetadata has to end if the request is to be shared.
	headBytes = 256
	// recentFor is how long the brokers may take, on the cluster's clock, to read the same request.
	recentFor = time.Second
)

// encodedRequest is a request that has been read from a connection but not yet decoded.
type encodedRequest struct {
	frame []byte // of an UpdateMetadata, only up to the broker epoch
	last  *chunk // the end of its rest; nil for other requests
}

// A chunk is a chunk of an encoded UpdateMetadata request. Pieces form a tree in which requests
// with a common prefix share storage.
type chunk struct {
	text   string
	before *chunk
	after  map[string]*chunk // by their text

	once   sync.Once // for the request that ends here
	update *metadataUpdate
	err    error
}

// updateDeduplicator deduplicates the UpdateMetadata requests that a cluster's brokers receive, which
// usually differ only in the header and broker epoch. Each broker still reads the request from its
// own connection, and only identical bytes are shared.
type updateDeduplicator struct {
	clock Clock

	mu    sync.Mutex
	heads map[updateHead]*chunk // empty pieces
}

type updateHead struct {
	version    int16
	controller string // its id and its epoch, as they were sent
	rest       int    // bytes
}

// read reads the next request. in must have room for chunkBytes.
func (recent *updateDeduplicator) read(in *bufio.Reader) (encodedRequest, error) {
	start, head, ok := peekUpdate(in)
	if !ok {
		frame, err := readFrame(in, maxRequestBytes)
		return encodedRequest{frame: frame}, err
	}
	x := encodedRequest{frame: slices.Clone(start[4:]), last: recent.first(head)}
	_, _ = in.Discard(len(start)) // it is in the buffer
	for left := head.rest; left > 0; left -= chunkBytes {
		text, err := in.Peek(min(left, chunkBytes))
		if err != nil {
			return encodedRequest{}, unexpectedEOF(err)
		}
		x.last = recent.next(x.last, text)
		_, _ = in.Discard(len(text))
	}
	return x, nil
}

// peekUpdate returns the beginning of the next frame, from its length to its broker epoch. ok is false
// unless it is an UpdateMetadata that can be shared. Kafka: UpdateMetadataRequest.json.
func peekUpdate(in *bufio.Reader) (start []byte, head updateHead, ok bool) {
	start, err := in.Peek(4)
	if err != nil {
		return nil, head, false
	}
	size := int(int32(binary.BigEndian.Uint32(start)))
	if size < 0 || size > maxRequestBytes {
		return nil, head, false
	}
	if start, err = in.Peek(4 + min(size, headBytes)); err != nil {
		return nil, head, false
	}
	h, body, err := parseHeader(start[4:])
	controller, epoch := 8, 0
	if h.version >= 8 {
		controller++ // whether it is a KRaft one
	}
	if h.version >= 5 {
		epoch = 8
	}
	if err != nil || h.key != keyUpdateMetadata || len(body) < controller+epoch {
		return nil, head, false
	}
	start = start[:len(start)-len(body)+controller+epoch]
	return start, updateHead{h.version, string(body[:controller]), 4 + size - len(start)}, true
}

func (recent *updateDeduplicator) first(head updateHead) *chunk {
	recent.mu.Lock()
	defer recent.mu.Unlock()
	if recent.heads == nil {
		recent.heads = map[updateHead]*chunk{}
		recent.clock.AfterFunc(recentFor, recent.forget)
	}
	if recent.heads[head] == nil {
		recent.heads[head] = &chunk{}
	}
	return recent.heads[head]
}

func (recent *updateDeduplicator) next(p *chunk, text []byte) *chunk {
	recent.mu.Lock()
	defer recent.mu.Unlock()
	if known := p.after[string(text)]; known != nil {
		return known
	}
	if p.after == nil {
		p.after = map[string]*chunk{}
	}
	next := &chunk{text: string(text), before: p}
	p.after[next.text] = next
	return next
}

func (recent *updateDeduplicator) forget() {
	recent.mu.Lock()
	defer recent.mu.Unlock()
	recent.heads = nil
}

// decode takes what parseHeader has made of the frame. shared is nil unless the request is shared.
func (x encodedRequest) decode(h header, body []byte) (req kmsg.Request, shared *metadataUpdate, err error) {
	p := x.last
	if p == nil {
		req, err = parseBody(h, body)
		return req, nil, err
	}
	p.once.Do(func() {
		if req, p.err = parseBody(h, p.appendAll(slices.Clip(body), 0)); p.err == nil {
			p.update = newMetadataUpdate(req.(*kmsg.UpdateMetadataRequest))
		}
	})
	if p.err != nil {
		return nil, nil, p.err
	}
	own := *p.update.request
	if h.version >= 5 {
		own.BrokerEpoch = int64(binary.BigEndian.Uint64(body[len(body)-8:]))
	}
	return &own, p.update, nil
}

// appendAll appends the pieces up to this one, and leaves room for more bytes.
func (p *chunk) appendAll(dst []byte, more int) []byte {
	if p == nil {
		return slices.Grow(dst, more)
	}
	return append(p.before.appendAll(dst, more+len(p.text)), p.text...)
}
