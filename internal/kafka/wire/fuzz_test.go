package wire

import (
	"bytes"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// FuzzReadFrame checks that readFrame returns only bytes that it was given, and that it allocates
// according to the bytes that arrive, not the length that is announced.
func FuzzReadFrame(f *testing.F) {
	f.Add([]byte{0, 0, 0, 8, 0, 18, 0, 0, 0, 0, 0, 1}, 1) // a minimal request
	f.Add([]byte{0xff, 0xff, 0xff, 0xff}, 4)              // a negative length
	f.Add([]byte{0x06, 0x3f, 0xff, 0xff, 1, 2, 3}, 2)     // a length of almost 100 MiB
	f.Add([]byte{}, 1)

	f.Fuzz(func(t *testing.T, input []byte, chunkSize int) {
		reader := &chunkedReader{data: input, chunkSize: max(1, chunkSize)}
		for {
			frame, err := readFrame(reader, minRequestFrame, 1<<24)
			if err != nil {
				if frame != nil {
					t.Fatalf("got a frame of %d bytes along with error %v, want nil", len(frame), err)
				}
				return
			}

			if maxLength := len(input) - lengthSize; len(frame) < minRequestFrame || len(frame) > maxLength {
				t.Fatalf("got a frame of %d bytes, want %d to %d", len(frame), minRequestFrame, maxLength)
			}
			if maxCapacity := max(smallFrameSize, 2*len(input)); cap(frame) > maxCapacity {
				t.Fatalf("allocated %d bytes, want at most %d", cap(frame), maxCapacity)
			}
			if !bytes.Contains(input, frame) {
				t.Fatalf("got frame %x, which is not in the input", frame)
			}
		}
	})
}

// A chunkedReader returns at most chunkSize bytes for each Read.
type chunkedReader struct {
	data      []byte
	chunkSize int
}

func (r *chunkedReader) Read(p []byte) (int, error) {
	if len(r.data) == 0 {
		return 0, io.EOF
	}
	n := copy(p, r.data[:min(r.chunkSize, len(r.data))])
	r.data = r.data[n:]
	return n, nil
}

// FuzzServer checks that no input makes the server crash, hang, or keep the requests of a closed
// connection.
func FuzzServer(f *testing.F) {
	golden := loadGoldenFrames(f)
	seeds := []string{
		"ApiVersions/4", "Metadata/12", "ElectLeaders/2", "AlterPartition/3", "ControlledShutdown/0",
		"UpdateFeatures/1", "DescribeCluster/1", "AlterPartitionReassignments/0", "ListPartitionReassignments/0",
		"AllocateProducerIds/0", "CreateTopics/7", "DeleteTopics/6", "CreatePartitions/3",
	}
	for _, name := range seeds {
		f.Add(withLengthPrefix(golden.request(f, name)))
	}

	f.Fuzz(func(t *testing.T, input []byte) {
		server := NewServer(ServerOptions{OnInput: func(model.Input) {}, Cluster: mixedCluster, MaxFrame: 1 << 16})
		feedAndClose(server, "PLAINTEXT", nil, input)
		checkEqual(t, "pending requests", server.pendingCount(), 0)
	})
}

// FuzzAuthentication checks that a client without the password can't reach the controller through
// a SASL listener.
func FuzzAuthentication(f *testing.F) {
	settings := security.Settings{Values: properties{
		"sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
		"plain.sasl.jaas.config":  plainModule + ` required user_ann="unguessable";`,
	}}
	noScramUsers := func(string, security.Mechanism) (security.ScramCredential, bool, error) {
		return security.ScramCredential{}, false, nil
	}
	listener, err := security.NewListener("X", security.SASLPlaintext, settings, noScramUsers)
	if err != nil {
		f.Fatal(err)
	}

	// Each seed is a handshake, a login with a wrong password, and an ordinary request.
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("x"))
	login := &kmsg.SASLAuthenticateRequest{SASLAuthBytes: []byte("\x00ann\x00guess")}
	for version := range int16(2) {
		for _, mechanism := range []string{"PLAIN", "SCRAM-SHA-256"} {
			handshake := &kmsg.SASLHandshakeRequest{Version: version, Mechanism: mechanism}
			f.Add(slices.Concat(
				formatter.AppendRequest(nil, handshake, 1),
				formatter.AppendRequest(nil, login, 2),
				formatter.AppendRequest(nil, kmsg.NewPtrMetadataRequest(), 3),
			))
		}
	}

	f.Fuzz(func(t *testing.T, input []byte) {
		server := NewServer(ServerOptions{
			OnInput: func(model.Input) { t.Error("a request reached the controller") },
			Cluster: mixedCluster,
		})
		feedAndClose(server, "X", listener, input)
	})
}

// feedAndClose sends input to server on a new connection, ignoring the responses. It then closes
// the connection and the server.
func feedAndClose(server *Server, listenerName string, secure *security.Listener, input []byte) {
	clientEnd, serverEnd := net.Pipe()
	server.serve(serverEnd, listenerName, secure)
	go io.Copy(io.Discard, clientEnd)

	clientEnd.SetWriteDeadline(time.Now().Add(waitLimit))
	clientEnd.Write(input) // fails if the server closes the connection first
	clientEnd.Close()
	server.Close()
}

// FuzzDecodeResponse checks that no response from a broker makes DecodeResponse crash, hang, or
// return a partial result along with an error.
func FuzzDecodeResponse(f *testing.F) {
	golden := loadGoldenFrames(f)
	for i, request := range allControlRequests() {
		f.Add(i, golden.response(f, goldenName(request)))
	}

	f.Fuzz(func(t *testing.T, requestIndex int, frame []byte) {
		requests := allControlRequests()
		request := requests[uint(requestIndex)%uint(len(requests))]

		response, err := DecodeResponse(request, goldenCorrelationID, frame)

		isEmpty := response.Error == model.ErrNone && response.Partitions == nil
		if err != nil && !isEmpty {
			t.Fatalf("got %+v along with error %v, want an empty response", response, err)
		}
	})
}
