package audit

// inOneRack has both replicas of t in zone-a.
func inOneRack(c *cluster) {
	c.racks("zone-a", "zone-a", "zone-b")
	c.assign("t", 1, `"0":[1,2]`)
	c.lead("t", 1, 1, "1,2")
}
