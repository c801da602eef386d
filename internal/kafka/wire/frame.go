package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

// Each message of Kafka's protocol is a frame with a length prefix:
//
//	request:  length | API key | version | correlation ID | rest of the header | body
//	response: length | correlation ID | rest of the header | body
//
// These are the sizes of the fixed fields, in bytes.
const (
	lengthSize        = 4
	keySize           = 2
	versionSize       = 2
	correlationIDSize = 4
	stringLengthSize  = 2 // precedes the client ID in a request header

	minRequestFrame  = keySize + versionSize + correlationIDSize
	minResponseFrame = correlationIDSize
)

// MaxFrameSize is the default limit on the size of an incoming frame, in bytes.
// Kafka: socket.request.max.bytes.
const MaxFrameSize = 100 << 20

// smallFrameSize is the most memory that is allocated for a frame before its bytes arrive. A longer
// frame counts as large.
const smallFrameSize = 64 << 10

// errFrameSize means that the peer doesn't use Kafka's protocol, or sends too much.
var errFrameSize = errors.New("frame size out of range")

// readFrame reads one frame of minSize to maxSize bytes and returns it without its length prefix.
// The buffer grows only as data arrives, so a peer can't use up memory by announcing a long frame.
// The error is io.EOF only if the stream ends between two frames.
func readFrame(r io.Reader, minSize, maxSize int) ([]byte, error) {
	return readLargeFrame(r, minSize, maxSize, func([]byte, int) error { return nil })
}

// readLargeFrame is like readFrame, but calls admit once before it reads more than smallFrameSize
// bytes. It passes the bytes read so far and the frame's size, and gives up if admit fails.
func readLargeFrame(r io.Reader, minSize, maxSize int, admit func(start []byte, size int) error) ([]byte, error) {
	var prefix [lengthSize]byte
	if _, err := io.ReadFull(r, prefix[:]); err != nil {
		return nil, err
	}
	size := int(int32(binary.BigEndian.Uint32(prefix[:])))
	if size < minSize || size > maxSize {
		return nil, fmt.Errorf("%w: %d bytes announced, %d to %d are allowed", errFrameSize, size, minSize, maxSize)
	}

	frame := make([]byte, 0, min(size, smallFrameSize))
	for len(frame) < size {
		if len(frame) == smallFrameSize {
			if err := admit(frame, size); err != nil {
				return nil, err
			}
		}
		if len(frame) == cap(frame) {
			grown := make([]byte, len(frame), min(size, 2*cap(frame)))
			copy(grown, frame)
			frame = grown
		}

		unfilled := frame[len(frame):min(size, cap(frame))]
		n, err := io.ReadFull(r, unfilled)
		if err == io.EOF {
			return nil, io.ErrUnexpectedEOF
		}
		if err != nil {
			return nil, err
		}
		frame = frame[:len(frame)+n]
	}
	return frame, nil
}

// withLengthPrefix returns a copy of frame that is ready to be written.
func withLengthPrefix(frame []byte) []byte {
	prefix := binary.BigEndian.AppendUint32(nil, uint32(len(frame)))
	return slices.Concat(prefix, frame)
}

// requestKey returns the API key of a request frame that has no length prefix.
func requestKey(frame []byte) int16 { return int16(binary.BigEndian.Uint16(frame)) }
