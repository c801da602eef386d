package realkafka

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
)

// This file suspends a thread of a broker through the Java Debug Wire Protocol (JDWP).

// debuggerOption makes a JVM accept a debugger on a free loopback port, which it logs.
const debuggerOption = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0"

var debuggerPortLine = regexp.MustCompile(`dt_socket at address: (\d+)`)

// A jdwpCommand is a command set, and the number of a command in that set.
type jdwpCommand [2]byte

var (
	jdwpAllThreads    = jdwpCommand{1, 4}
	jdwpThreadName    = jdwpCommand{11, 1}
	jdwpSuspendThread = jdwpCommand{11, 2}
)

// HoldController calls before, and then suspends the controller's event thread until release is
// called. The controller's broker keeps its session and goes on serving. It needs Options.Debuggable.
func (c *Cluster) HoldController(before func()) (release func()) {
	c.t.Helper()
	conn, err := dialDebugger(c.LogPath(c.ControllerID()))
	if err != nil {
		c.t.Fatalf("attach to the controller: %v", err)
	}
	release = func() { conn.Close() } // the JVM then resumes all threads
	c.t.Cleanup(release)

	if err := jdwpHandshake(conn); err != nil {
		c.t.Fatalf("attach to the controller: %v", err)
	}
	thread, err := findThread(conn, "controller-event-thread")
	if err != nil {
		c.t.Fatalf("find the controller's thread: %v", err)
	}

	before()
	if _, err := jdwpCall(conn, jdwpSuspendThread, thread); err != nil {
		c.t.Fatalf("suspend the controller's thread: %v", err)
	}
	return release
}

// dialDebugger connects to the debugger port that a JVM has logged most recently.
func dialDebugger(logPath string) (net.Conn, error) {
	log, err := os.ReadFile(logPath)
	if err != nil {
		return nil, err
	}
	matches := debuggerPortLine.FindAllSubmatch(log, -1)
	if matches == nil {
		return nil, errors.New("its broker is not debuggable")
	}
	port := string(matches[len(matches)-1][1])
	return net.Dial("tcp", "127.0.0.1:"+port)
}

// jdwpHandshake sends the greeting, and reads the JVM's echo of it.
func jdwpHandshake(conn net.Conn) error {
	greeting := []byte("JDWP-Handshake")
	if _, err := conn.Write(greeting); err != nil {
		return err
	}
	_, err := io.ReadFull(conn, greeting)
	return err
}

// findThread returns the ID of the thread with the given name.
func findThread(conn net.Conn, name string) (id []byte, err error) {
	threads, err := jdwpCall(conn, jdwpAllThreads, nil)
	if err != nil {
		return nil, err
	}

	// The reply is a count, followed by the IDs.
	const countSize, idSize = 4, 8
	for id := range slices.Chunk(threads[countSize:], idSize) {
		reply, _ := jdwpCall(conn, jdwpThreadName, id) // the thread may have ended
		if bytes.HasSuffix(reply, []byte(name)) {
			return id, nil
		}
	}
	return nil, fmt.Errorf("there is no thread %s", name)
}

// jdwpCall sends a command, and returns the body of the reply.
func jdwpCall(conn net.Conn, command jdwpCommand, body []byte) ([]byte, error) {
	const headerSize = 11
	header := struct {
		Size, ID uint32
		Flags    byte
		Code     [2]byte // the command; in a reply, the error code
	}{Size: uint32(headerSize + len(body)), Code: command}
	packet, _ := binary.Append(nil, binary.BigEndian, header)
	if _, err := conn.Write(append(packet, body...)); err != nil {
		return nil, err
	}

	if err := binary.Read(conn, binary.BigEndian, &header); err != nil {
		return nil, err
	}
	reply := make([]byte, header.Size-headerSize)
	_, err := io.ReadFull(conn, reply)
	if err == nil && header.Code != [2]byte{} {
		err = fmt.Errorf("command %v failed with error code %v", command, header.Code)
	}
	return reply, err
}
