package send

const ChunkSize = chunkSize
