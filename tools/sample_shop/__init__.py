"""What tools/showroom puts into a node, and how."""
