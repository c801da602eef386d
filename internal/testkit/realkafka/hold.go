package realkafka

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
)

// debuggerOption lets a broker take Java's debugger protocol (JDWP) at a free port, which it logs.
const debuggerOption = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0"

// The commands of that protocol: their set, and their number in it.
var allThreads, threadName, suspendThread = [2]byte{1, 4}, [2]byte{11, 1}, [2]byte{11, 2}

// HoldController calls before, and then suspends the controller's event thread until release is called. Its broker
// keeps its session and goes on serving. It needs Options.Debuggable.
func (c *Cluster) HoldController(before func()) (release func()) {
	c.t.Helper()
	check := func(err error) {
		if err != nil {
			c.t.Fatalf("hold the controller: %v", err)
		}
	}
	log, err := os.ReadFile(c.LogPath(c.ControllerID()))
	check(err)
	ports := regexp.MustCompile(`dt_socket at address: (\d+)`).FindAllSubmatch(log, -1)
	if ports == nil {
		c.t.Fatal("hold the controller: its broker is not debuggable")
	}
	conn, err := net.Dial("tcp", "127.0.0.1:"+string(ports[len(ports)-1][1]))
	check(err)
	release = func() { conn.Close() } // Java then resumes all threads
	c.t.Cleanup(release)
	thread, err := findThread(conn, "controller-event-thread")
	check(err)
	before()
	_, err = debugCall(conn, suspendThread, thread)
	check(err)
	return release
}

func findThread(conn net.Conn, name string) (id []byte, err error) {
	const countSize, idSize = 4, 8
	handshake := []byte("JDWP-Handshake")
	if _, err := conn.Write(handshake); err != nil {
		return nil, err
	}
	if _, err := io.ReadFull(conn, handshake); err != nil {
		return nil, err
	}
	threads, err := debugCall(conn, allThreads, nil)
	if err != nil {
		return nil, err
	}
	for id := range slices.Chunk(threads[countSize:], idSize) {
		told, _ := debugCall(conn, threadName, id) // it may have ended
		if bytes.HasSuffix(told, []byte(name)) {
			return id, nil
		}
	}
	return nil, fmt.Errorf("there is no thread %s", name)
}

func debugCall(conn net.Conn, command [2]byte, body []byte) ([]byte, error) {
	const headerSize = 11
	header := struct {
		Size, ID uint32
		Flags    byte
		Code     [2]byte // the command, or the error of an answer
	}{Size: uint32(headerSize + len(body)), Code: command}
	packet, _ := binary.Append(nil, binary.BigEndian, header)
	if _, err := conn.Write(append(packet, body...)); err != nil {
		return nil, err
	}
	if err := binary.Read(conn, binary.BigEndian, &header); err != nil {
		return nil, err
	}
	answer := make([]byte, header.Size-headerSize)
	_, err := io.ReadFull(conn, answer)
	if err == nil && header.Code != [2]byte{} {
		err = fmt.Errorf("command %v has failed with %v", command, header.Code)
	}
	return answer, err
}
