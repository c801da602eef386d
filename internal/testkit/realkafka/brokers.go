package realkafka

// StartBroker starts a broker that is not running. It returns before the broker is ready,
// see WaitBrokers.
func (c *Cluster) StartBroker(id int32) {
	c.t.Helper()
	if _, known := c.ports[id]; !known {
		c.t.Fatalf("start broker %d: the cluster has brokers %v", id, c.IDs())
	}
	if c.procs[id].running() {
		c.t.Fatalf("start broker %d: it is already running", id)
	}

	jars := c.jars
	if c.opts.Debuggable {
		jars = jars.With(debuggerOption)
	}
	c.procs[id] = launchJava(c.t, jars, javaServer{
		name:       brokerName(id),
		mainClass:  kafkaMainClass,
		conf:       c.settings(id),
		workDir:    c.workDir,
		heap:       c.opts.Heap,
		production: c.opts.AsInProduction,
	})
}
