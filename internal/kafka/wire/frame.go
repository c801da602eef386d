package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// MaxFrameSize is the longest frame that is read by default, in bytes.
// Kafka: socket.request.max.bytes.
const MaxFrameSize = 100 << 20

// smallFrameSize is how much memory a frame gets in advance.
const smallFrameSize = 64 << 10

// errFrameSize: the other side does not use Kafka's protocol, or sends too much.
var errFrameSize = errors.New("frame size out of range")

// readFrame reads one frame and returns it without its length. The length is checked
// first, and memory grows only with what has really come. The error is io.EOF only if the
// stream ends between two frames.
func readFrame(r io.Reader, least, most int) ([]byte, error) {
	return readLargeFrame(r, least, most, func([]byte, int) error { return nil })
}

// readLargeFrame is readFrame, but asks before it needs more memory than smallFrameSize. room
// gets the beginning of the frame, and its length.
func readLargeFrame(r io.Reader, least, most int, room func(begin []byte, size int) error) ([]byte, error) {
	var prefix [4]byte
	if _, err := io.ReadFull(r, prefix[:]); err != nil {
		return nil, err
	}
	n := int(int32(binary.BigEndian.Uint32(prefix[:])))
	if n < least || n > most {
		return nil, fmt.Errorf("%w: %d bytes announced, %d to %d are allowed", errFrameSize, n, least, most)
	}
	b := make([]byte, 0, min(n, smallFrameSize))
	for len(b) < n {
		if len(b) == smallFrameSize {
			if err := room(b, n); err != nil {
				return nil, err
			}
		}
		if len(b) == cap(b) {
			grown := make([]byte, len(b), min(n, 2*cap(b)))
			copy(grown, b)
			b = grown
		}
		k, err := io.ReadFull(r, b[len(b):min(n, cap(b))])
		b = b[:len(b)+k]
		if err != nil {
			if err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return nil, err
		}
	}
	return b, nil
}
