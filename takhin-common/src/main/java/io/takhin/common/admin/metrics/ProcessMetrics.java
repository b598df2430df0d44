package io.takhin.common.admin.metrics;

import io.takhin.common.json.Doc;

@Doc("State of a daemon's process.")
public record ProcessMetrics(
        @Doc("Available cores.") int cpus,

        @Doc("CPU time used since its start, in ms.") long cpuMs,

        @Doc("Heap in use, in bytes.") long heapUsedBytes,
        @Doc("Maximum heap, in bytes.") long heapMaxBytes,
        @Doc("Direct buffers, in bytes.") long directBytes,
        @Doc("Number of garbage collections.") long gcCount,
        @Doc("Time spent in garbage collection, in ms.") long gcMs,
        @Doc("Number of platform threads.") int threads,

        @Doc("Open file descriptors; 0 if unknown.") long openFiles,

        @Doc("Maximum number of file descriptors; 0 if unknown.")
        long openFilesMax,

        @Doc("Memory mappings; 0 if unknown.") long mappings,

        @Doc("Maximum number of memory mappings; 0 if unknown.")
        long mappingsMax,

        @Doc("Resident memory, in bytes; 0 if unknown.") long residentBytes) {}
