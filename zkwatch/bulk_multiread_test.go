package zkwatch

import (
	"slices"
	"testing"

	"kstate/model/znode"
)

func TestReadTreeUsesMultiRead(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/brokers/topics/a=a", "/brokers/topics/b=b")
	conn := srv.connectWithFastRetries()
	srv.takeRequests()

	_, err := conn.ReadTree(t.Context(), []string{znode.TopicsPath}, nil)

	must(t, err)
	if requests := srv.takeRequests(); slices.Contains(requests, "getData /brokers/topics/b") {
		t.Errorf("got requests %q, want topic b read by a multiRead", requests)
	}
}

// A multiRead sets no watches. A mirror that relies on one-shot watches must therefore be able to
// turn it off, even on a connection that supports it.
func TestBulkReaderCanAvoidMultiRead(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/brokers/topics/a=a")
	conn := srv.connectWithFastRetries()
	reader := newBulkReader(conn, conn.session())
	reader.noMultiRead = true

	const firstTry = 1
	results := newRecorder[[]readResult]()
	reader.fetch(&link{multiRead: true}, []read{{kind: readData, path: "/brokers/topics/a"}}, firstTry, results.add)
	results.next(t, "the result")

	if requests := srv.takeRequests(); !slices.Contains(requests, "getData /brokers/topics/a") {
		t.Errorf("got requests %q, want a getData for topic a", requests)
	}
}
