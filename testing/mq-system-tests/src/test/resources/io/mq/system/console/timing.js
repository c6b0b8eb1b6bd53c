/** What ConsoleFigures.java asks of a load of the first screen. Times are milliseconds since its beginning. */
window.timing = (async () => {
  /** Resolves after the frame in which such an element is first painted. */
  const painted = selector => new Promise(resolve => {
    const look = () => (document.querySelector(selector)
      ? setTimeout(() => resolve(performance.now()))
      : requestAnimationFrame(look));
    requestAnimationFrame(look);
  });
  const firstPaint = new Promise(resolve => new PerformanceObserver(paints => {
    paints.getEntriesByName('first-contentful-paint').forEach(paint => resolve(paint.startTime));
  }).observe({ type: 'paint', buffered: true }));
  const [paint, usable, charts] = await Promise.all([firstPaint, painted('.health'), painted('.plot canvas')]);
  const loaded = performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0);
  return { paint, usable, charts, kilobytes: loaded / 1000 };
})();
